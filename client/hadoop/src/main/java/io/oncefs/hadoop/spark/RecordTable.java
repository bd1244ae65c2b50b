package io.oncefs.hadoop.spark;

import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** The records of one input, as a table that can only be streamed. */
final class RecordTable implements SupportsRead {
  static final StructType SCHEMA =
      new StructType()
          .add("path", DataTypes.StringType, false)
          .add("offset", DataTypes.LongType, false)
          .add("value", DataTypes.BinaryType, false);

  private final StreamOptions options;

  RecordTable(StreamOptions options) {
    this.options = options;
  }

  @Override
  public String name() {
    return options.path();
  }

  @Override
  @SuppressWarnings("deprecation") // Spark 3.5 still requires this method.
  public StructType schema() {
    return SCHEMA;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.MICRO_BATCH_READ);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap sameOptions) {
    return () ->
        new Scan() {
          @Override
          public StructType readSchema() {
            return SCHEMA;
          }

          @Override
          public MicroBatchStream toMicroBatchStream(String checkpointLocation) {
            return new RecordStream(options, checkpointLocation);
          }
        };
  }
}

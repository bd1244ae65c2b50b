package io.oncefs.hadoop.spark;

import java.util.Map;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** Provides {@code spark.readStream().format("oncefs")}. */
public final class OnceFsTableProvider implements TableProvider, DataSourceRegister {
  /** Called by Spark's service loader. */
  public OnceFsTableProvider() {}

  @Override
  public String shortName() {
    return "oncefs";
  }

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap options) {
    return RecordTable.SCHEMA;
  }

  @Override
  public Table getTable(StructType schema, Transform[] partitioning, Map<String, String> options) {
    return new RecordTable(StreamOptions.of(new CaseInsensitiveStringMap(options)));
  }
}

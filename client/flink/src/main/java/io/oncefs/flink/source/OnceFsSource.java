package io.oncefs.flink.source;

import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * Reads the records of a file or a directory tree while they grow. Each file is one split, whose
 * position is stored in Flink's checkpoints, so a job with an exactly-once sink counts each record
 * once.
 *
 * <pre>{@code
 * OnceFsSource<FileRecord> source = OnceFsSource.builder("m1:9640,m2:9640,m3:9640", "/logs").build();
 * }</pre>
 */
public final class OnceFsSource<T>
    implements Source<T, FileSplit, EnumeratorState>, ResultTypeQueryable<T> {
  private static final long serialVersionUID = 1L;

  private final SourceSettings settings;
  private final RecordDecoder<T> decoder;

  OnceFsSource(SourceSettings settings, RecordDecoder<T> decoder) {
    this.settings = settings;
    this.decoder = decoder;
  }

  /**
   * Returns a builder.
   *
   * @param masters the addresses of the masters as {@code host:port}, separated by commas
   * @param path the absolute path of a file or directory in that cluster
   */
  public static OnceFsSourceBuilder builder(String masters, String path) {
    return new OnceFsSourceBuilder(masters, path);
  }

  @Override
  public Boundedness getBoundedness() {
    return settings.bounded() ? Boundedness.BOUNDED : Boundedness.CONTINUOUS_UNBOUNDED;
  }

  @Override
  public SourceReader<T, FileSplit> createReader(SourceReaderContext context) throws Exception {
    decoder.open(context);
    return new FileSourceReader<>(settings, decoder, context);
  }

  @Override
  public SplitEnumerator<FileSplit, EnumeratorState> createEnumerator(
      SplitEnumeratorContext<FileSplit> context) {
    return restoreEnumerator(context, EnumeratorState.INITIAL);
  }

  @Override
  public SplitEnumerator<FileSplit, EnumeratorState> restoreEnumerator(
      SplitEnumeratorContext<FileSplit> context, EnumeratorState state) {
    return new FileEnumerator(settings, context, state);
  }

  @Override
  public SimpleVersionedSerializer<FileSplit> getSplitSerializer() {
    return new StateSerializers.Splits(settings);
  }

  @Override
  public SimpleVersionedSerializer<EnumeratorState> getEnumeratorCheckpointSerializer() {
    return new StateSerializers.Enumerators(settings);
  }

  @Override
  public TypeInformation<T> getProducedType() {
    return decoder.type();
  }
}

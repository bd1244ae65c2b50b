package io.oncefs.ops.http.view;

import java.util.List;
import java.util.Map;

/**
 * One disk in {@code /v1/disks}. The field names are a published interface.
 *
 * @param store empty if the disk has not opened since its chunkserver started
 * @param failure why the disk is out of service; empty while it serves
 * @param appends records that were committed with this disk as the primary, since it opened
 * @param appendLatency the number of append requests by the upper bound of their latency in
 *     seconds, without those in lower buckets
 * @param crowdedFiles the ids of up to 100 files whose writers were refused in the last five
 *     minutes, because they are too many for the file's limit or for the memory
 */
public record DiskRow(
    String store,
    String address,
    String http,
    String directory,
    String failure,
    long appends,
    long appendedBytes,
    Map<String, Long> appendLatency,
    List<Long> crowdedFiles) {}

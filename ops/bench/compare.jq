# Turns the raw results of ops/bench/compare into a Markdown table. A ratio above 1 favours OnceFS.

# A row is [label, unit, our side and key, the peer's side and key, the peer's name, target].
def rows: [
  ["Append 1 KiB, x1", "/s", "oncefs append 1024 x1", "bookkeeper 1024 B x1 one ledger", "BookKeeper", 1.2],
  ["Append 1 KiB, x16", "/s", "oncefs append 1024 x16", "bookkeeper 1024 B x16 one ledger", "BookKeeper", 1.5],
  ["Append 1 KiB, x256", "/s", "oncefs append 1024 x256", "bookkeeper 1024 B x256 one ledger", "BookKeeper", 2],
  ((1, 16, 256) as $n | ["Append 1 KiB, x\($n)", "/s", "oncefs append 1024 x\($n)", "nowait 1024 B x\($n) one ledger", "BookKeeper, no wait", "-"]),
  ((1, 16, 256) as $n | ["Append 1 KiB, x\($n)", "/s", "oncefs append 1024 x\($n)", "floor x\($n)", "disk and loopback alone", "-"]),
  ["Append 1 KiB, x256", "/s", "oncefs append 1024 x256", "kafka 1024 B x256 one partition", "Kafka, not synced", 1],
  ["Append 1 KiB, x16, to 16 files", "/s", "oncefs append 1024 x16 files 16", "bookkeeper 1024 B x16 16 ledgers", "BookKeeper", 1.2],
  ["Write a large file", " MB/s", "oncefs write", "hdfs write", "HDFS", 2],
  ["Its CPU time for each GiB", " s", "oncefs write cpu", "hdfs write cpu", "HDFS", 1],
  ["Read it, warm", " MB/s", "oncefs read warm", "hdfs sequential read, page cache warm", "HDFS", 1.2],
  ["Read it, cold", " MB/s", "oncefs read cold", "hdfs sequential read, page cache dropped", "HDFS", 1.2],
  ["Random 4 KiB reads, x16", "/s", "oncefs random-read 4096 x16", "bookkeeper random read of one entry of 4 KiB, 16 threads, warm", "BookKeeper", 1.5],
  ["Stat, x16", "/s", "oncefs stat x16", "hdfs stat, 16 threads", "HDFS", 1.2],
  ["Create, x16", "/s", "oncefs create x16", "hdfs create empty file, 16 threads", "HDFS", 1.2],
  ["Longest pause after `kill -9` of a replica", " ms", "oncefs failover replica", "bookkeeper kill -9 of a bookie of the ensemble, x16 one ledger", "BookKeeper", 1],
  ["Append 1 KiB, x256, with TLS", "/s", "secure append 1024 x256", "oncefs append 1024 x256", "plaintext", 0.8],
  ["Read, warm, with TLS", " MB/s", "secure read warm", "oncefs read warm", "plaintext", 0.6],
  ["Write through Hadoop", " MB/s", "hadoop write", "java write", "Java client", 0.9],
  ["Read through Hadoop", " MB/s", "hadoop read warm", "java read warm", "Java client", 0.9],
  ["Write through S3", " MB/s", "s3 write", "java write", "Java client", 0.6],
  ["Read through S3", " MB/s", "s3 read warm", "java read warm", "Java client", 0.6],
  ["Transactions over two files, x16", "/s", "oncefs txn 1024 x16", "kafka transactions over two partitions, 16 threads", "Kafka", 1],
  ["From bootstrap to healthy", " ms", "oncefs healthy", "release healthy", "earlier release", 2],
  ["First `put`", " ms", "oncefs put", "release put", "earlier release", 2],
  ["`oncefs ls /`", " ms", "oncefs ls", "release ls", "earlier release", 2]
];

# A round of "bench machine" stands for as many 1 KiB appends as it syncs at once. One append takes a whole block.
def floor_of_appends:
  {"machine overwrite 4096 x1": 1, "machine overwrite 16384 x1": 16, "machine overwrite 262144 x1": 256}[.key] as $appends
  | select($appends) | {key: "floor x\($appends)", value: (.value * $appends)};

def ours($side):
  fromjson | {key: "\($side) \(.key)", value}, (select(.cpu) | {key: "\($side) \(.key) cpu", value: .cpu}), floor_of_appends;

def theirs:
  split("\t") | map(capture("(?<key>[^=]*)=(?<value>.*)")) | from_entries | select(.error | not)
  | "\(if .variant == "aq3-nowait" then "nowait" else .peer end) \(if .wl == "W2" then "write" else .case end)" as $key
  | {$key, value: (.recs_s // .ops_s // .gap_ms // .MB_s | tonumber)},
    (select(.cpu_s_per_GiB) | {key: "\($key) cpu", value: (.cpu_s_per_GiB | tonumber)});

def median: sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2;
def figure: if . >= 100 then round elif . >= 10 then (. * 10 | round) / 10 else (. * 100 | round) / 100 end;

[ inputs | (input_filename | split("/")) as $path | ($path[-1] | split(".")[0]) as $side
  | (if $side == "peers" then theirs else ours($side) end) + {pair: $path[-3:-1]} ]
| (group_by(.pair) | map(from_entries)) as $pairs
| "| Work | OnceFS | Peer | Ratio | Range | Pairs | Target |", "|---|---|---|---|---|---|---|",
  ( rows[] as [$work, $unit, $our, $their, $peer, $target]
    | $pairs | map([.[$our], .[$their]] | select(all(. != null and . > 0))) | select(length > 0)
    | map(if $unit == " ms" or $unit == " s" then .[1] / .[0] else .[0] / .[1] end) as $ratios
    | "| \($work) | \(map(.[0]) | median | figure)\($unit) | \($peer), \(map(.[1]) | median | figure)\($unit)"
      + " | \($ratios | median | figure) | \($ratios | min | figure) to \($ratios | max | figure) | \(length) | \($target) |" )

# shellcheck shell=bash
# The part of write-fixture for version 0.4.0 and later. It writes one cluster, with only the formats that 0.4.0 added.
# shellcheck disable=SC2154 # write-fixture sets the variables.

# Keeps a time between the two halves of a file. A mark can be a second early, so each half is two seconds away from it.
write_halves() {
  ingest "/times/$1" 1 100
  sleep 2
  date -u +%FT%T.%3NZ >"app/$1.time"
  sleep 2
  ingest "/times/$1" 101 200
}

# Sends the first request of a producer, and keeps its body.
post_records() {
  local producer=$1 type=$2
  cat >"app/$producer.body"
  curl -fsS --noproxy '*' -H "Content-Type: $type" -H "Producer-Id: $producer" -H 'Producer-Epoch: 0' -H 'Producer-Seq: 0' \
    --data-binary "@app/$producer.body" "http://127.0.0.1:$((port + 23))/.ingest/logs/app.jsonl"
}

# The large body exceeds a chunk, so it is stored in parts, and its last record in pieces. Keeps the log and its segments' names.
ingest_log() {
  add-gateway --port $((port + 22))
  lines 1 3 | post_records small text/plain
  { lines 4 1000 && printf '%070000d\n' 0; } | post_records large text/plain
  echo '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"timeUnixNano":"1000000000","body":{"stringValue":"started"}}]}]}]}' |
    post_records otlp application/json
  oncefs cat /logs/app.jsonl >app/ingested.jsonl
  s3 GET 'logs?list-type=2&prefix=app.jsonl/.segments/' >app/segments.xml
}

write_locks_and_logs() {
  export ONCEFS_MASTER_DEFAULTS_CHUNK_SIZE=64KiB ONCEFS_MASTER_DEFAULTS_REPLICATION=2
  bootstrap-quorum --local 1 --port "$port"
  export ONCEFS_CONFIG=$home/oncefs.conf
  add-chunkserver --count 2 --port $((port + 25))
  oncefs mkdir /audit /evidence /logs /times
  # The second writer of the follower says that the rotated log is done.
  follow_log
  # Only the lock keeps the retention from removing these lines.
  oncefs lock set /audit --min-age 50y
  oncefs lock fix /audit --yes
  oncefs lock set /audit --min-age 60y
  ingest /audit/log 1 1000
  expire /audit --max-age 1s
  write_halves sealed
  oncefs finish /times/sealed
  # After a clean restart, all of that is in the master's tables. The rest is only in its log.
  stop
  bootstrap-quorum --existing
  add-chunkserver --existing

  ingest /evidence/log 1 10
  oncefs lock hold /evidence
  write_halves logged
  oncefs finish /times/logged
  write_halves open
  # The cursor has a checksum of the last bytes that the consumer has read.
  ingest /web/log 1 10
  oncefs consume audit /web --no-follow >/dev/null
  ingest /web/log 11 20
  transaction 1
  ingest_log
}

# shellcheck shell=bash
# The part of write-fixture for version 0.5.0 and later. It writes one cluster, with only the formats that 0.5.0 added.
# shellcheck disable=SC2154 # write-fixture sets the variables.

# The fixture keeps the release's example store as a jar, because only the SPI is promised, and not the example's format.
build_sqlite_store() {
  local source=ops/sqlite-store/src/main
  git -C "$repo" archive "$release" "$source" | tar -x
  "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -proc:none -cp "$old/lib/*:$classpath" -d classes "$source"/java/com/example/sqlite/*.java
  mkdir app jars
  "${JAVA_HOME:+$JAVA_HOME/bin/}jar" -cf app/sqlite-store.jar -C classes . -C "$source/resources" .
  cp app/sqlite-store.jar "$classpath" jars
}

# The chunkserver on SQLite has a directory of its own, as if it were on another host.
add_sqlite_chunkserver() {
  ONCEFS_CONFIG=$sqlite/oncefs.conf ONCEFS_CHUNKSERVER_STORE=sqlite ONCEFS_CHUNKSERVER_STORE_JARS=$work/jars \
    add-chunkserver --dir "$sqlite" "$@"
}

is_emptied() { oncefs stat "$1" -o json | grep '"firstOffset" *: *[1-9]' >/dev/null; }
is_deleted() { ! oncefs stat "$1" >/dev/null 2>&1; }
consume_all() { oncefs consume audit "$1" --no-follow --skip-lost >/dev/null; }

# The consumer reads 20 lines of each file, and skips their truncation to 10. It then reads 5 new lines of one file.
# That position has a reach, and the other one has a cut. Both files get 5 more lines.
skip_truncations() {
  local each
  for each in moved cut; do lines 1 20 | oncefs append "$1/$each.log"; done
  consume_all "$1"
  for each in moved cut; do oncefs truncate "$1/$each.log" $((10 * 101)); done
  lines 101 105 | oncefs append "$1/moved.log"
  consume_all "$1"
  for each in moved cut; do lines 106 110 | oncefs append "$1/$each.log"; done
}

# The older log goes to the trash with its directory. The younger one stays as its witness. The consumer has read neither.
empty_logs() {
  oncefs mkdir "$1"
  consume_all "$1"
  ingest "$1/first/app.log" 1 10
  ingest "$1/second/app.log" 1 10
  expire "$1" --max-age 1s --delete-emptied
  await is_deleted "$1/first"
  await is_emptied "$1/second/app.log"
}

write_skips_and_stores() {
  local each
  export ONCEFS_MASTER_DEFAULTS_CHUNK_SIZE=64KiB ONCEFS_MASTER_DEFAULTS_REPLICATION=2
  build_sqlite_store
  bootstrap-quorum --local 1 --port "$port"
  export ONCEFS_CONFIG=$home/oncefs.conf
  # The trash and the pause after a weakened lock must last until the test runs.
  configure 'oncefs.master.trash = 36500 days' 'oncefs.master.lock-grace = 36500 days'
  mkdir "$sqlite"
  cp "$ONCEFS_CONFIG" "$sqlite"
  add-chunkserver --count 1 --port $((port + 25))
  add_sqlite_chunkserver --count 1 --port $((port + 28))

  ingest /logs/events 1 1000
  skip_truncations /web-tables
  empty_logs /pods-tables
  # This retention deletes no files. The finished one hands over its writers, and frees its last chunk.
  for each in finished open; do ingest "/kept/$each.log" 1 10; done
  oncefs finish /kept/finished.log
  expire /kept --max-age 1s
  for each in finished open; do await is_emptied "/kept/$each.log"; done
  # Only the pause keeps the retention from removing these lines.
  ingest /unlocked/log 1 10
  oncefs finish /unlocked/log
  oncefs lock set /unlocked --min-age 50y
  expire /unlocked --max-age 1s
  oncefs lock lift /unlocked --yes
  # After a clean restart, all of that is in the master's tables. The rest is only in its log.
  stop --dir "$sqlite"
  stop
  bootstrap-quorum --existing
  add-chunkserver --existing
  add_sqlite_chunkserver --existing

  skip_truncations /web-log
  empty_logs /pods-log
  ingest /logs/events 1001 1100
}

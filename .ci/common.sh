# shellcheck shell=bash
# Shared by run and full: the stages, their times, and the programs that the tests need.

# The commits of the releases, the oldest first.
# shellcheck disable=SC2034 # Only .ci/full uses it.
releases=(09ea0a7b 56713a07 85726de1 33dcb75e 6eb7c90d 7f2af8dd)

status=0
times=()

# Runs the function with a stage's name, and records its time and result. The stage NAME-PART runs NAME with the argument PART.
stage() {
  local start=$SECONDS result=passed call
  local -x CI_STAGE=$1
  IFS=- read -ra call <<<"$1"
  echo "== $1"
  "${call[@]}" || { result=FAILED status=1; }
  times+=("$(printf '%-18s %5d s  %s' "$1" $((SECONDS - start)) "$result")")
  echo "== ${times[-1]}"
  [ "$result" = passed ]
}

# Prints the name of every mutant, one on each line.
mutant_names() { find ops/testing/mutants -name '*.mutant' -printf '%f\n' | LC_ALL=C sort | sed 's/\.mutant$//'; }

print_times() {
  printf '%s\n' "${times[@]}"
  printf '%-18s %5d s\n' total "$SECONDS"
}

# Installs the programs that are missing: Helm, Compose, actionlint and the S3 clients from conda-forge, and the others from
# Debian. The arguments name further Debian packages.
install_tools() {
  local each packages=() tools=${XDG_CACHE_HOME:-$HOME/.cache}/oncefs/tools
  local clients=${tools%/*}/s3-clients
  export PATH=$PATH:/usr/sbin:$tools/bin
  for each in prometheus chromium chromedriver:chromium-driver systemd-analyze:systemd \
    ip:iproute2 mkfs.ext4:e2fsprogs pgrep:procps jq curl logrotate xz:xz-utils fusermount3:fuse3 "$@"; do
    command -v "${each%:*}" >/dev/null || packages+=("${each#*:}")
  done
  if [ ${#packages[@]} -gt 0 ]; then
    apt-get update -qq && apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null || return 1
  fi
  install_library_java || return 1
  if ! command -v helm >/dev/null || ! command -v docker-compose >/dev/null || ! command -v actionlint >/dev/null; then
    rm -rf "$tools"
    micromamba create -q -y -p "$tools" -c conda-forge kubernetes-helm docker-compose actionlint || return 1
  fi
  if [ ! -x "$clients/bin/aws" ] || [ ! -d "$clients/lib/python3.12/site-packages/s3fs" ]; then
    rm -rf "$clients"
    micromamba create -q -y -p "$clients" -c conda-forge python=3.12 'awscli>=2.30' 'boto3>=1.40' rclone python-duckdb \
      duckdb-extension-httpfs 'pyarrow>=21' deltalake pandas 's3fs>=2025.1' || return 1
  fi
  install_javascript "${tools%/*}/s3-javascript" ops/testing/interop/s3/src/test/javascript &&
    install_javascript "${tools%/*}/streams-javascript" ops/testing/interop/streams/src/test/javascript
}

# Sets JAVA17_HOME, for the tests of the client and the connectors on their oldest Java.
install_library_java() {
  [ -z "${JAVA17_HOME:-}" ] || return 0
  JAVA17_HOME=/usr/lib/jvm/java-17-openjdk-$(dpkg --print-architecture)
  export JAVA17_HOME
  [ -x "$JAVA17_HOME/bin/javac" ] ||
    { apt-get update -qq && apt-get install -y -qq --no-install-recommends openjdk-17-jdk-headless >/dev/null; }
}

# Installs a package from conda-forge into a directory of its own, unless that already has the named program.
install_server() {
  local package=$1 program=$2 prefix=${XDG_CACHE_HOME:-$HOME/.cache}/oncefs/$1
  [ -x "$prefix/bin/$program" ] || micromamba create -q -y -p "$prefix" -c conda-forge "$package"
}

# Installs the locked packages of a directory from npm. The tests clear their PATH, so it also links Node.js there.
install_javascript() {
  local prefix=$1 sources=$2
  mkdir -p "$prefix/bin" && ln -sf "$(node -p process.execPath)" "$prefix/bin/node" || return 1
  cmp -s "$sources/package-lock.json" "$prefix/installed.json" && return
  cp "$sources"/package{,-lock}.json "$prefix" &&
    (cd "$prefix" && npm ci --engine-strict --ignore-scripts --no-audit --no-fund --loglevel=error) &&
    cp "$sources/package-lock.json" "$prefix/installed.json"
}

# Unpacks Debian's syslog-ng into the cache. Installing it would replace the machine's log daemon, and start a service.
unpack_syslog_ng() (
  local each libraries prefix=${XDG_CACHE_HOME:-$HOME/.cache}/oncefs/syslog-ng packages=(syslog-ng-core syslog-ng-mod-http)
  LD_LIBRARY_PATH=$prefix/usr/lib/syslog-ng "$prefix/usr/sbin/syslog-ng" --version >/dev/null 2>&1 && return
  apt-get update -qq && rm -rf "$prefix" "$prefix.new" && mkdir -p "$prefix.new" && cd "$prefix.new" || return 1
  mapfile -t libraries < <(LC_ALL=C apt-cache depends "${packages[@]}" | awk '$1 == "Depends:" && $2 ~ /^lib/ { print $2 }')
  apt-get install -y -qq --no-install-recommends --no-upgrade "${libraries[@]}" >/dev/null &&
    apt-get download -qq "${packages[@]}" || return 1
  for each in ./*.deb; do dpkg-deb -x "$each" . || return 1; done
  mv "$prefix.new" "$prefix"
)

#!/bin/sh
# Starts a node of the Helm chart or of compose.yaml, and passes its arguments on to the server.
#
# It creates the users of docs/operate/acl.md, fits maxmemory to the container, and repairs the data files where that
# loses no acknowledged write. It never starts a damaged node empty: a power loss or a new image hits all nodes alike,
# and settling does not outlast long locks, so they would be granted twice.
set -eu
export LC_ALL=C
run_dir=${RUN_DIR:-/run/redis}

warn() { echo "WARNING: $*" >&2; }

# Prints a rule for each line of the user's file. Several lines let a password rotate. No argument shows a password.
passwords() { # USER
  rules=$(tr -d '\r' <"/etc/redlock/$1" | while IFS= read -r line || [ -n "$line" ]; do
    [ -z "$line" ] || printf ' #%s' "$(printf %s "$line" | sha256sum | cut -d ' ' -f 1)"
  done)
  [ -n "$rules" ] || {
    echo "the Secret has no password under the key '$1'" >&2
    exit 78
  }
  echo "$rules"
}

# Replaces FILE atomically with the output of COMMAND, and keeps the original. On a full disk, FILE stays as it is.
repair() { # FILE PROBLEM COMMAND...
  file=$1 problem=$2
  shift 2
  kept=/data/unreadable/$(date -u +%Y%m%dT%H%M%SZ)-${file##*/}
  if "$@" >"$file.new" && mkdir -p "${kept%/*}" && { ln "$file" "$kept" || cp "$file" "$kept"; } &&
    sync "$file.new" "$kept" "${kept%/*}" && mv "$file.new" "$file"; then
    sync "${file%/*}"
    warn "repaired $file, which $problem. The original is kept as $kept."
  else
    rm -f "$file.new"
    warn "cannot repair $file, which $problem. Check that the volume is writable and has free space."
  fi
}

# A power loss can leave zeros, or a block of stale data, in place of the last write. With `appendfsync always`, that
# write was never acknowledged. Commands end with CRLF, so no complete one follows the last CRLF. The server itself
# drops the unfinished command or transaction before it.
repair_torn_log() { # FILE
  [ -s "$1" ] || return 0
  ending=$(tail -c 2 "$1" | od -An -tx1)
  [ "$ending" != ' 0d 0a' ] || return 0
  size=$(wc -c <"$1")
  # The appended byte keeps a final CR from counting as CRLF. The total shows that the whole file was read.
  intact=$({ cat "$1" && echo x; } | tr -c '\r\n' x |
    awk -v size="$size" '{ at += length + 1 } /\r$/ { intact = at } END { printf "%.0f", intact; exit at != size + 2 }')
  torn=$((size - intact))
  # More damage than one write explains, or a file of nothing but zeros, points to a failed disk.
  max_torn=4096
  [ "${ending##* }" != 00 ] || [ "$intact" = 0 ] || max_torn=1048576
  [ "$torn" -le "$max_torn" ] || return 0
  repair "$1" "ends with $torn bytes of an unfinished write" head -c "$intact" "$1"
  warn "if this disk ignores fsync, those bytes may have held long locks."
}

setting() { # NAME DEFAULT
  tr -d "\r\"'" </etc/redis/redis.conf | awk -v name="$1" -v value="$2" 'tolower($1) == name { value = $2 } END { print value }'
}

# If the manifest is lost, or the configuration names another one, the server would ignore its data and start empty.
# An interrupted first start leaves only snapshot 1 and an empty log.
require_manifest() {
  manifest=/data/$(setting appenddirname appendonlydir)/$(setting appendfilename appendonly.aof).manifest
  [ ! -e "$manifest" ] || return 0
  for file in /data/*/*.incr.aof /data/*/*.base.*; do
    case $file in *.1.base.* | /data/unreadable/*) continue ;; esac
    [ -s "$file" ] || continue
    warn "refusing to start empty: $file has data, but $manifest is missing. See 'A node does not start' in the runbook."
    exit 65
  done
}

# Starts the server on a file that has only the header, so it exits either way. The node's configuration plays no part.
server_rejects() { # HEADER
  printf %s "$1" >"$run_dir/header.rdb"
  timeout 60 redis-server --port 0 --dir "$run_dir" --unixsocket header.sock --dbfilename header.rdb --save '' 2>&1 |
    grep -E "Can't handle RDB format|Wrong signature" >/dev/null
}

# The last 8 bytes are a checksum that covers the header. Zeros mean that there is none.
as_version_9() { # FILE
  printf REDIS0009 &&
    dd if="$1" bs=65536 iflag=skip_bytes,count_bytes skip=9 count=$(($(wc -c <"$1") - 17)) status=none &&
    head -c 8 /dev/zero
}

# Valkey and older versions of Redis reject the snapshots of Redis 7.4 by their version number, as Redis does those of
# Valkey 9. But the nodes store only strings, which all versions encode alike.
repair_foreign_snapshot() { # FILE
  [ -s "$1" ] || return 0
  header=$(head -c 9 "$1" | tr -cd 'A-Z0-9')
  case $header in REDIS???? | VALKEY???) ;; *) return 0 ;; esac
  server_rejects "$header" || return 0
  repair "$1" "has the format of another server ($header)" as_version_9 "$1"
}

# Prints the container's limit in bytes, or nothing. "No limit" is `max` in cgroup v2, and has 19 digits in v1.
memory_limit() {
  grep -shxE '[0-9]{1,18}' /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes || true
}

locker=$(passwords locker)
doctor=$(passwords doctor)
# Nobody can log in as `default`, but the server replays its log with that user's permissions. Without them, it skips
# the transactions that scripts have written, and so loses long locks.
cat >"$run_dir/users.acl" <<END
user default off ~* +@all
user locker on$locker resetkeys ~lock:* ~redlock:* resetchannels &redlock:line:* -@all +set +get +mget +del +psetex +pttl +pexpire +time +eval +evalsha +type +info +client|id +client|setname +client|kill +publish +hello +subscribe
user doctor on$doctor resetkeys ~lock:* ~redlock:* resetchannels -@all +get +mget +pttl +type +time +info +scan +config|get +acl|whoami +acl|dryrun
END

require_manifest
for manifest in /data/*/*.manifest; do
  [ -f "$manifest" ] || continue
  log=$(awk '/ type i/ { last = $2 } END { print last }' "$manifest")
  [ -z "$log" ] || repair_torn_log "${manifest%/*}/$log"
  snapshot=$(awk '/ type b/ { print $2 }' "$manifest")
  [ -z "$snapshot" ] || repair_foreign_snapshot "${manifest%/*}/$snapshot"
done
repair_foreign_snapshot /data/dump.rdb

# A full node refuses new locks instead of being killed. Rewriting the log can double its memory use.
limit=$(memory_limit)
if [ -n "$limit" ] && ! grep -qiE '^\s*maxmemory\s' /etc/redis/redis.conf; then
  set -- --maxmemory $((limit / 3)) "$@"
fi
exec redis-server /etc/redis/redis.conf "$@"

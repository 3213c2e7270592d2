#!/bin/sh
# Starts a node of the Helm chart or of compose.yaml, and passes its arguments on to the server. After changing the
# chart's files/start-node.sh, run scripts/update-compose to copy it into compose.yaml.
#
# It creates the users of docs/operate/acl.md, fits maxmemory to the container, and repairs the data files where that
# loses no acknowledged write. It never starts a damaged node empty, because a power loss or a new image hits all
# nodes alike: the deployment would forget its settings, and any long locks that older agents have stored.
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

# Prints three offsets: the end of the last complete command or transaction, the end of all that is valid RESP, and the
# end of the last CRLF. Values can contain anything, so only parsing from the start shows where a transaction begins.
scan_log() { # FILE SIZE
  # The appended byte keeps a final CR from counting as CRLF. The total shows that the whole file was read.
  { cat "$1" && echo x; } | tr -c '\r\n -~' x | awk -v size="$2" '
    { at += length($0) + 1; if (crlf = /\r$/) last_crlf = at }
    damaged || at < value_end { next }
    value_end {
      valid = value_end; value_end = 0
      if (damaged = (at > valid || !crlf)) next
      if (--missing) next
      if (words == 1 && $0 == "MULTI\r") transaction = 1
      if (words == 1 && $0 == "EXEC\r") transaction = 0
      if (!transaction) complete = at
      next
    }
    missing && /^\$[0-9]+\r$/ { valid = value_end = at + substr($0, 2) + 2; next }
    !missing && /^\*[0-9]+\r$/ { valid = at; missing = words = substr($0, 2) + 0; next }
    !missing && /^#.*\r$/ { valid = at; if (!transaction) complete = at; next }
    { damaged = 1 }
    END { printf "%.0f %.0f %.0f", complete, valid, last_crlf; exit at != size + 2 }'
}

# A power loss can cut the last write short, and leave zeros or a block of stale data after it. With `appendfsync
# always`, that write was never acknowledged. The server's own repair can leave half a transaction in the file, which the
# next EXEC would then commit, so the whole transaction is removed here.
repair_torn_log() { # FILE
  [ -s "$1" ] || return 0
  size=$(wc -c <"$1")
  offsets=$(scan_log "$1" "$size")
  read -r complete valid last_crlf <<END
$offsets
END
  [ "$complete" -lt "$size" ] || return 0
  # Acknowledged writes may follow the damage.
  [ "$last_crlf" -le "$valid" ] || return 0
  # More damage than one write explains, or a file of nothing but zeros, points to a failed disk.
  max_damage=4096
  [ "$(tail -c 1 "$1" | od -An -tx1)" != ' 00' ] || [ "$valid" = 0 ] || max_damage=1048576
  [ $((size - valid)) -le "$max_damage" ] || return 0
  repair "$1" "ends with $((size - complete)) bytes of an unfinished write" head -c "$complete" "$1"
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
# the transactions that scripts have written, and so loses locks.
# SCAN ignores key permissions. `locker` may use it here, since these nodes store no other application's keys.
cat >"$run_dir/users.acl" <<END
user default off ~* +@all
user locker on$locker resetkeys ~lock:* ~redlock:* resetchannels &redlock:line:* -@all +set +get +mget +del +psetex +strlen +getrange +setrange +pttl +pexpire +time +eval +evalsha +type +info +wait +client|id +client|setname +client|kill +client|list +publish +hello +subscribe +scan
user doctor on$doctor resetkeys ~lock:* ~redlock:* resetchannels -@all +get +mget +pttl +type +time +info +scan +client|list +config|get +acl|whoami +acl|dryrun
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
# A volume created by compose.yaml 0.3.0 defines the users in redis.conf, and gives `default` no permissions.
sed 's/^user default off$/& ~* +@all/' /etc/redis/redis.conf >"$run_dir/redis.conf"
# If the log could not be repaired above, the server must not attempt it.
printf '\n%s\n' 'aof-load-truncated no' >>"$run_dir/redis.conf"
exec redis-server "$run_dir/redis.conf" "$@"

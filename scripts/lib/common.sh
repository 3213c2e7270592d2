# shellcheck shell=bash
# Functions that the scripts share: messages, ports, and starting and stopping a Redis master. To be sourced.

# shellcheck disable=SC2034  # for those who source this
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
me=${0##*/}

say() { printf '%s\n' "$*"; }
die() {
  printf '%s: %s\n' "$me" "$*" >&2
  exit 1
}

project_version() { sed -n 's/^#define REDLOCK_VERSION_[A-Z]* //p' "$root/include/redlock/version.h" | paste -sd .; }

# How many jobs to run in parallel.
cores() { nproc 2>/dev/null || echo 2; }

# True if nothing listens on the port. Another program may take it before the server starts, so check again then.
port_is_free() { ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# True if PID is the redis-server that we started in DIRECTORY. The system may have given the PID to another program.
is_our_redis() { # PID DIRECTORY
  [[ -n ${1:-} && /proc/$1/cwd -ef $2 ]] && grep -qas redis-server "/proc/$1/cmdline"
}

# Repeats COMMAND every 20 ms until it succeeds, for at most SECONDS.
wait_for() { # SECONDS COMMAND...
  local looks=$(($1 * 50))
  shift
  while ((looks-- > 0)); do
    "$@" && return 0
    sleep 0.02
  done
  return 1
}

redis_answers() { [[ $(redis-cli -h 127.0.0.1 -p "$1" PING 2>/dev/null) == PONG ]]; }

# Uses ccache if it is installed. Clones of the project in different directories share its cache.
use_compiler_cache() {
  if command -v ccache >/dev/null; then
    export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1
    export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime # for precompiled headers
  fi
}

# shellcheck shell=bash
# The build that users run through scripts/install, scripts/demo and examples/order_service/run. To be sourced after common.sh.
# shellcheck disable=SC2154  # common.sh sets root

# One compiler for each core, but a compiler needs up to 1 GiB of memory.
build_jobs() {
  awk -v cores="$(cores)" '$1 == "MemAvailable:" { jobs = int($2 / 1048576); print (jobs < 1 ? 1 : jobs < cores ? jobs : cores) }' /proc/meminfo
}

# Configures DIRECTORY like the preset `install`. Prints only the components that are left out, unless CMake fails.
configure_for_users() { # DIRECTORY CMAKE_OPTION...
  local output
  use_compiler_cache
  output=$(cmake -S "$root" --preset install -B "$@" 2>&1) || {
    say "$output" >&2
    die "CMake failed"
  }
  sed -n 's/^-- redlock: \(.* is not installed, .*\)/     \1/p' <<<"$output"
}

# Prints a short line for each compiled part. Messages of the compiler pass unchanged.
build_with_progress() { # DIRECTORY [TARGET]...
  local began=$SECONDS
  NINJA_STATUS='     [%f/%t] ' ninja -C "$1" -j "$(build_jobs)" "${@:2}" |
    sed -uE '/^ninja: (Entering|no work)|Re-checking globbed|\] (Linking|Creating|Generating) |standard_headers.dir.Unity/d
      s|Building CXX object .*/(redlock_)?([a-z_]+)\.dir/.*|compiled \2|'
  say "     built in $((SECONDS - began)) s"
}

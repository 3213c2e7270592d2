# shellcheck shell=bash
# The build that users run through scripts/install, scripts/demo, scripts/test and examples/order_service/run.
# To be sourced after common.sh.
# shellcheck disable=SC2154  # common.sh sets root

# One compiler for each core, but a compiler needs up to 1 GiB of memory.
build_jobs() {
  awk -v cores="$(cores)" '$1 == "MemAvailable:" { jobs = int($2 / 1048576); print (jobs < 1 ? 1 : jobs < cores ? jobs : cores) }' /proc/meminfo
}

is_older() { [[ $1 != "$2" ]] && printf '%s\n' "$1" "$2" | sort -VC; } # VERSION MINIMUM

# Fails with one line if the installed CMake or compiler is too old. CMakeLists.txt has the same minimums, but an old CMake
# already fails at our presets.
refuse_old_toolchain() {
  local found='' cmake clang gcc
  cmake=$(cmake --version 2>/dev/null | awk '$2 == "version" { print $3 }') || true
  # shellcheck disable=SC2086  # CXX may include a launcher or options
  read -r clang gcc < <(${CXX:-c++} -E -P -x c++ - <<<'__clang_major__ __GNUC__' 2>/dev/null | grep .) || true
  if [[ -n $cmake ]] && is_older "$cmake" 3.25; then found="CMake $cmake"; fi
  if [[ $clang == [0-9]* ]]; then
    ((clang >= 14)) || found+="${found:+ and }clang $clang"
  elif [[ $gcc == [0-9]* ]]; then
    ((gcc >= 12)) || found+="${found:+ and }g++ $gcc"
  fi
  [[ -z $found ]] || die "found $found, but redlock needs at least CMake 3.25, and g++ 12 or clang 14; PATH and CXX select them"
}

# Installs the packages for these purposes of scripts/setup, unless the toolchain is already known to be too old.
prepare_machine() { # PURPOSE...
  refuse_old_toolchain
  "$root/scripts/setup" "$@"
  require_programs cmake ninja
  refuse_old_toolchain
}

require_programs() { # PROGRAM...
  local program missing=''
  for program in "$@"; do command -v "$program" >/dev/null || missing+=" $program"; done
  [[ -z $missing ]] || die "not on PATH:$missing; docs/use/install.md lists the requirements"
}

# The demo and the default tests reuse the build of scripts/install, so that the product is compiled only once. That script marks
# a build as reusable unless it got options, which may leave out what they need.
reusable=$root/build/install/reusable-with
toolchain() { say "${CXX:-} ${CXXFLAGS:-} ${LDFLAGS:-} ${CMAKE_TOOLCHAIN_FILE:-}"; }
shared_build() { if toolchain | cmp -s - "$reusable"; then say build/install; else say build/basic; fi; }

# Prints only the components that are left out, unless CMake fails.
configure_for_users() { # PRESET DIRECTORY CMAKE_OPTION...
  local output
  use_compiler_cache
  output=$(cmake -S "$root" --preset "$1" -B "${@:2}" 2>&1) || {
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

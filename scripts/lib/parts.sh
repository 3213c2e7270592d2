# shellcheck shell=bash
# The kinds of steps that the parts of scripts/test are made of. To be sourced after common.sh.
# shellcheck disable=SC2154,SC2317  # common.sh sets root; the steps call their commands by name
# shellcheck source=scripts/lib/build.sh
source "$root/scripts/lib/build.sh"
# shellcheck source=scripts/lib/steps.sh
source "$root/scripts/lib/steps.sh"
# shellcheck source=scripts/lib/conda.sh
source "$root/scripts/lib/conda.sh"
cd "$root" || exit
unset "${!REDLOCK_@}" # settings of the CLI, which the tests choose themselves
export ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1
export UBSAN_OPTIONS=print_stacktrace=1
export TSAN_OPTIONS=second_deadlock_stack=1

misused() {
  printf "%s: %s; see 'scripts/%s --help'\n" "$me" "$*" "$me" >&2
  exit 64
}

print_help() { sed -n '2,/^# shellcheck/{/^# shellcheck/!s/^# \{0,1\}//p}' "scripts/$me"; }

# ---- commands

directory_of() { if [[ $1 == basic ]]; then shared_build; else echo "build/$1"; fi; } # PRESET

# It always configures, so that CMake finds libraries that were installed since the last run.
build() { # PRESET TARGET...
  cmake --preset "$1" -B "$(directory_of "$1")" | sed -uE 's/^-- redlock: (.* left out.*)/SKIPPED: \1/' &&
    cmake --build "$(directory_of "$1")" -j "$(build_jobs)" --target "${@:2}"
}

# One step builds what all parts need of a preset, so that no program is relinked while a test runs it.
declare -A targets_of=()
# shellcheck disable=SC2086  # a list of words
build_targets() { build "$1" ${targets_of[$1]}; } # PRESET

chaos=(timeout --foreground 1500 chaos/run --build build/dev)

chaos_run() { # SEED SERIES... [OPTION]
  rm -rf "build/chaos/$2-$1"
  ${chaos_server:+with_server "$chaos_server"} "${chaos[@]}" --seed "$1" --out "build/chaos/$2-$1" --series "${@:2}"
}

# Runs faults against five real nodes: in containers if an engine runs or can be started, otherwise as plain processes.
chaos_suite() { # SEED SERIES...
  local status=0
  chaos_run "$@" || status=$?
  ((status == 69)) || return "$status"
  say 'SKIPPED: containers, for the reason in this log; the nodes were plain processes'
  chaos_run "$@" --processes
}

# Runs a command with another server first on PATH.
with_server() { # SERVER COMMAND...
  local status=0
  scripts/servers "$1" -- "${@:2}" || status=$?
  ((status == 77)) || return "$status"
  say "SKIPPED: $1, which needs micromamba"
}

# A shallow clone does not have the previous release and cannot compare. That is no failure.
old_and_new() { # OPTION...
  local status=0
  scripts/old-and-new --build build/dev "$@" || status=$?
  ((status == 69)) || return "$status"
  say 'SKIPPED: the comparison with the previous release, for the reason in this log'
}

with_dotnet() { if command -v dotnet >/dev/null; then "$@"; else say 'SKIPPED: it needs the .NET 11 SDK'; fi; } # COMMAND...

# ---- steps

needs() { # PRESET TARGET...
  targets_of[$1]+=" ${*:2}"
  step cpu "build-$1" build_targets "$1"
}

run_tests=(python3 scripts/shared/run_tests.py)
# Most tests spend their time waiting, so more of them run than there are processors.
waiting=(-j $(($(cores) * 4)) -LE '^(computes|timed)$')

# Adds a step for each KIND of the tests that the options of ctest select: waiting, computing or timed.
tests() { # NAME PRESET "KIND..." CTEST_OPTION...
  local after=(--after "build-$2") run=("${run_tests[@]}" "$(directory_of "$2")")
  [[ $3 != *waiting* ]] || step "${after[@]}" quiet "$1" "${run[@]}" "$1" "${@:4}" "${waiting[@]}"
  [[ $3 != *computing* ]] || step "${after[@]}" cpu "$1-computing" "${run[@]}" "$1-computing" "${@:4}" -j "$(cores)" -L '^computes$'
  [[ $3 != *timed* ]] || step "${after[@]}" alone "$1-timed" "${run[@]}" "$1-timed" "${@:4}" -L '^timed$'
}

# Builds and runs the tests of some groups of cmake/RedlockTests.cmake.
groups() { # NAME PRESET "KIND..." GROUP...
  local chosen=("${@:4}")
  needs "$2" "${chosen[@]/#/tests_}"
  tests "$1" "$2" "$3" -L "^($(IFS='|' && echo "${chosen[*]}"))\$"
}

# Runs the tests with this label against another server.
server_tests() { # LABEL SERVER
  needs dev "tests_$1"
  step --after build-dev quiet "$2" with_server "$2" "${run_tests[@]}" build/dev "$2" -L "^$1\$" "${waiting[@]}"
}

# Builds the previous release, and compares today's version with it.
comparison() { # NAME OPTION...
  needs dev chaos_proxy chaos_worker chaos_judge redlock_program clock_shim
  step --after build-dev cpu build-old old_and_new --build-old
  step --after build-old old-and-new "$1" old_and_new "${@:2}"
}

check_step() { step other check scripts/check --all format python layers shape shell markers paths links mutants docs; }

# Prepares the machine for these purposes of scripts/setup. It runs in the foreground, since sudo may ask for a password.
prepare_steps() { # PURPOSE...
  prepare_machine "$@"
  require_programs python3 redis-server redis-cli
  use_compiler_cache
}

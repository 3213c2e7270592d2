# shellcheck shell=bash
# Runs the steps of scripts/test, each with a log of its own, and summarizes them. To be sourced after common.sh.
#
# CTest schedules them. Each step belongs to a queue, which runs one step at a time. These queues are special:
#   cpu     runs at the lowest priority, so that it does not delay the steps that mostly wait
#   quiet   runs only alongside `cpu`, for many tests at once and for servers that miss their timeouts under load
#   alone   runs only while no other step does, for tests with real deadlines
# Of the other queues, only one per processor runs at a time, but at least two. More would only make tests miss their timeouts.
#
# Lines of a log that begin with one of these words are shown, whatever the step's result:
#   SAFETY:       a sweep or a chaos series violated a safety rule, or a sweep crashed
#   LIVENESS:     a seed of a sweep violated a liveness rule, or the rate of such seeds
#   MISSED:       a timed ratio of scripts/bench is outside its limit
#   REPEATED:     a test missed a deadline while the machine stalled, and ran again
#   REPLAY:       the command that repeats a failure
#   SKIPPED:      something did not run; with FAIL_ON_SKIP=1 the step fails, unless only test cases were skipped
#   NO REGISTRY:  a package registry did not answer
# A line "COUNTS: PASSED FAILED SKIPPED" adds test cases to the summary.

logs=build/logs
shown='SAFETY|LIVENESS|MISSED|REPEATED|REPLAY|SKIPPED|NO REGISTRY'
replay= # followed by the name of a step, the command that runs it again
steps=()
progress_interval=30 # seconds between the progress lines of a log
declare -A queue_of=() prerequisite_of=() command_of=() state_of=() start_of=()

# Adds a step, unless one of that name exists. It runs only if the step NEEDED has passed.
step() { # [--after NEEDED] QUEUE NAME COMMAND...
  local needed=
  [[ $1 != --after ]] || { needed=$2 && shift 2; }
  [[ -z ${queue_of[$2]:-} ]] || return 0
  steps+=("$2")
  queue_of[$2]=$1 prerequisite_of[$2]=$needed state_of[$2]=pending
  command_of[$2]=$(printf '%q ' "${@:3}")
}

# Leaves only this step and those that it needs. Fails if there is no such step.
keep_only() { # NAME
  local name=$1
  [[ -n ${queue_of[$name]:-} ]] || return 1
  steps=()
  while [[ -n $name ]]; do
    steps=("$name" "${steps[@]}")
    name=${prerequisite_of[$name]}
  done
}

print_steps() {
  local name
  for name in "${steps[@]}"; do say "${queue_of[$name]} $name ${command_of[$name]}"; done
}

# Identifies the source: the commit, and a hash of any uncommitted changes.
source_id() {
  local commit changes
  commit=$(git rev-parse --short=12 HEAD 2>/dev/null) || { echo "unversioned-$$" && return; }
  changes=$(git diff HEAD --binary && git ls-files -z --others --exclude-standard | xargs -0r sha1sum --)
  echo "$commit${changes:+-$(sha1sum <<<"$changes" | cut -c 1-8)}"
}

# A step's record has its result and duration in the first line, followed by the lines of its log that are shown or counted.
report_step() { # NAME [REMARK]
  local result seconds
  read -r result seconds <"$records/$1"
  [[ ! -t 1 ]] || printf '\r\e[K'
  printf '%-26s %-7s %4d s%s\n' "$1" "${result/-/ }" "$seconds" "${2:+  $2}"
  sed -nE "s/^($shown): /    &/p" "$records/$1"
}

# Skips the steps that have passed for this source. A build still runs if a remaining step needs it.
resume_steps() {
  local name needed
  for name in "${steps[@]}"; do
    if grep -qs '^ok ' "$records/$name" && ! grep -qx EDITED "$records/$name"; then state_of[$name]=ok; fi
  done
  for name in "${steps[@]}"; do
    needed=${prerequisite_of[$name]}
    while [[ ${state_of[$name]} == pending && -n $needed ]]; do
      state_of[$needed]=pending
      needed=${prerequisite_of[$needed]}
    done
  done
  for name in "${steps[@]}"; do [[ ${state_of[$name]} != ok ]] || report_step "$name" '(recorded)'; done
}

# True if a step failed only because a registry did not answer.
only_registry_failed() { # LOG STATUS
  local silent tests
  silent=$(grep -ac '^NO REGISTRY: ' "$1") || return 1
  tests=$(grep -acE '^ *[0-9/]+ +Test +#[0-9]+: .*\*\*\*(Failed|Timeout|Exception|Not Run)' "$1") || true
  (($2 == 69 || (tests > 0 && tests <= silent)))
}

# Test cases are left out, since many apply only to some servers. run_tests.py reports them.
has_skipped_work() { grep -aPq '^SKIPPED: (?!\d+ of |the reasons are in )' "$1"; } # LOG

# Runs a step and records its result. CTest calls this, in a shell of its own.
run_step() { # NAME
  local log=$logs/$1.log record=$records/$1.running status=0 result=ok
  exec </dev/null >"$log" 2>&1
  : >"$record"
  (
    [[ ${queue_of[$1]} != cpu ]] || renice -n 19 -p "$BASHPID" >/dev/null
    eval "${command_of[$1]}"
  ) || status=$?
  if [[ -n ${FAIL_ON_SKIP:-} ]] && ((status == 0)) && has_skipped_work "$log"; then status=1; fi
  if ((status != 0)); then
    result=FAILED
    ! only_registry_failed "$log" "$status" || result=not-run
  fi
  { say "$result $SECONDS" && grep -aE "^($shown|COUNTS): " "$log"; } >"$record"
  # A failed build or check has no test cases, but the summary must not say "0 failed".
  [[ $result != FAILED ]] || grep -qE '^COUNTS: [0-9]+ [1-9]' "$record" || say 'COUNTS: 0 1 0' >>"$record"
  # The step may have seen an edit, so a later run must not rely on it.
  [[ $result != ok || $records == */"$(source_id)" ]] || say EDITED >>"$record"
  mv "$record" "$records/$1"
  return "$status"
}

# Describes the pending steps as tests. CTest starts those that others need first, and then those with the highest cost.
write_plan() { # DIRECTORY
  local name properties cost=${#steps[@]} slots=$(($(cores) < 2 ? 2 : $(cores)))
  # The steps get this shell's functions, and the variables that are not Bash's own or exported.
  # shellcheck disable=SC2016,SC2046
  { declare -p $(compgen -v | grep '^[a-z]') && declare -f && say 'set -uo pipefail; run_step "$1"'; } >"$1/step.sh"
  printf '{"version": {"major": 1, "minor": 0}, "local": [{"waiting": [{"id": "0", "slots": %d}]}]}' "$slots" >"$1/slots.json"
  for name in $(steps_in_state pending); do
    case ${queue_of[$name]} in
      alone) properties='RUN_SERIAL TRUE' ;;
      cpu) properties="COST $((cost--))" ;;
      quiet) properties="COST $((cost--)) RESOURCE_GROUPS waiting:$slots" ;;
      *) properties="COST $((cost--)) RESOURCE_GROUPS waiting:1" ;;
    esac
    say "add_test($name [[$BASH]] [[$1/step.sh]] $name)"
    say "set_tests_properties($name PROPERTIES $properties RESOURCE_LOCK ${queue_of[$name]} WORKING_DIRECTORY [[$PWD]]"
    say "  FIXTURES_SETUP $name FIXTURES_REQUIRED [[${prerequisite_of[$name]}]])"
  done >"$1/CTestTestfile.cmake"
}

report_finished_steps() {
  local name result
  for name in "${steps[@]}"; do
    [[ ${state_of[$name]} == pending ]] || continue
    [[ ! -e $records/$name.running ]] || : "${start_of[$name]:=$SECONDS}"
    [[ -e $records/$name ]] || continue
    read -r result _ <"$records/$name"
    state_of[$name]=$result
    unset "start_of[$name]"
    report_step "$name"
    [[ $result != FAILED ]] || { say "    the end of $logs/$name.log:" && tail -n 30 "$logs/$name.log" | sed 's/^/    /'; }
  done
}

# Names the running steps, each with the last count that Ninja or CTest has logged.
show_progress() {
  local name count line=running:
  for name in "${!start_of[@]}"; do
    count=$(tail -n 200 "$logs/$name.log" | sed -nE 's,^[[ ]*([0-9]+/[0-9]+)[] ].*, \1,p' | tail -n 1)
    line+=" $name$count ($((SECONDS - start_of[$name])) s)"
  done
  if [[ -t 1 ]]; then printf '\r%.79s\e[K' "$line"; else say "$line"; fi
}

# shellcheck disable=SC2317  # called by a trap
stop_steps() { # SIGNAL EXIT_CODE
  trap '' INT TERM HUP
  kill -s "$1" -- "-$scheduler" 2>/dev/null || true
  wait_for 30 eval "! kill -0 -- -$scheduler 2>/dev/null" || kill -s KILL -- "-$scheduler"
  say ''
  exit "$2"
}

# Runs all steps, and records their results in build/results.
run_steps() { # [--resume]
  local name next_progress=$((SECONDS + 2))
  records=build/results/$(source_id)
  mkdir -p "$logs" "$records"
  [[ ${1:-} != --resume ]] || resume_steps
  for name in $(steps_in_state pending); do rm -f "$records/$name"{,.running}; done
  plan=$(mktemp -d "$PWD/build/results/plan-XXXXXX")
  trap 'rm -rf "$plan"' EXIT
  write_plan "$plan"

  set -m # a process group of its own, in which SIGINT is not ignored
  ctest --test-dir "$plan" --resource-spec-file "$plan/slots.json" -j "${#steps[@]}" </dev/null &>"$logs/schedule.log" &
  scheduler=$!
  set +m
  trap 'stop_steps INT 130' INT
  trap 'stop_steps TERM 143' TERM HUP
  while kill -0 "$scheduler" 2>/dev/null; do
    sleep 0.5
    report_finished_steps
    if [[ -t 1 ]] || ((SECONDS >= next_progress)); then
      show_progress
      next_progress=$((SECONDS + progress_interval))
    fi
  done
  report_finished_steps
  rm -r "$plan"
  [[ ! -t 1 ]] || printf '\r\e[K'
}

steps_in_state() { # STATE
  local name
  for name in "${steps[@]}"; do [[ ${state_of[$name]} != "$1" ]] || printf '%s ' "$name"; done
}

# Prints the summary, and exits.
end_steps() {
  local name failed unanswered blocked
  failed=$(steps_in_state FAILED) unanswered=$(steps_in_state not-run) blocked=$(steps_in_state pending)
  # What failed is often far from the end of a log, so print the first failures.
  for name in $failed; do
    say ''
    say "the first failures in $logs/$name.log:"
    grep -anE -A4 -e ': Failure$|^(FAIL|ERROR): |(Error|Exception): |(error|ERROR): |Sanitizer: |^FAILED' \
      -e 'assertion failed: |NOT AS EXPECTED|^EXCESS' "$logs/$name.log" | head -n 40 | sed 's/^/    /' || true
    # A fuzzer tries other inputs in each run. To repeat a failure, one needs the broken check and the input.
    grep -aE '^(fuzz|Base64): ' "$logs/$name.log" | head -n 10 | sed 's/^/    /' || true
    say "    REPLAY: $replay $name"
  done
  say ''
  say "$SECONDS s in total"
  [[ -z $failed ]] || say "failed: ${failed% }"
  [[ -z $unanswered ]] || say "not run, because a registry did not answer: ${unanswered% }"
  [[ -z $blocked ]] || say "not run, for the reasons in $logs/schedule.log: ${blocked% }"
  for name in "${steps[@]}"; do [[ ${state_of[$name]} == pending ]] || cat "$records/$name"; done |
    awk '$1 == "COUNTS:" { p += $2; f += $3; s += $4 } END { if (p + f + s) print p " passed, " f " failed, " s " skipped" }'
  [[ -z $failed ]] || exit 1
  [[ -z $unanswered ]] || exit 69
  [[ -z $blocked ]] || exit 1
  exit 0
}

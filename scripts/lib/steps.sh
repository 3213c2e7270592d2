# shellcheck shell=bash
# Schedules the steps of scripts/test, each with a log of its own, and summarizes them. To be sourced after common.sh.
#
# Each step belongs to a queue. A queue runs one step at a time, and different queues run in parallel. Three are special:
#   cpu     runs at the lowest priority, so that it does not delay the steps that mostly wait
#   quiet   runs only alongside `cpu`, for servers that miss their timeouts under load
#   alone   runs only while no other step does, for tests with real deadlines
# Of the other queues, only one per processor runs at a time, but at least two. More would only make tests miss their timeouts.
# That limit is halved while `cpu` has a backlog, since its steps use any idle time. One more step may start whenever
# the running ones have left most of the CPU time unused for a while.
#
# Lines of a log that begin with one of these words are shown, whatever the step's result:
#   REPEATED:     a test missed a deadline while the machine stalled, and ran again
#   SKIPPED:      something did not run
#   NO REGISTRY:  a package registry did not answer
# A line "COUNTS: PASSED FAILED SKIPPED" adds test cases to the summary.

logs=build/logs
steps=()
load_interval=20 # seconds
low_load=45      # percent of all processors, without low-priority work
load_is_low=
declare -A queue_of=() prerequisite_of=() command_of=() state_of=() pid_of=() start_of=()

# Adds a step, unless one of that name exists. It runs only if the step NEEDED has passed.
step() { # [--after NEEDED] QUEUE NAME COMMAND...
  local needed=
  [[ $1 != --after ]] || { needed=$2 && shift 2; }
  [[ -z ${queue_of[$2]:-} ]] || return 0
  steps+=("$2")
  queue_of[$2]=$1 prerequisite_of[$2]=$needed state_of[$2]=pending
  command_of[$2]=$(printf '%q ' "${@:3}")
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
  sed -nE 's/^(REPEATED|SKIPPED|NO REGISTRY): /    &/p' "$records/$1"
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

# Prints the machine's CPU time at normal priority, and its total time.
cpu_ticks() { awk '{ busy = $2 + $4 + $7 + $8 + $9; printf "%.0f %.0f\n", busy, busy + $3 + $5 + $6; exit }' /proc/stat; }

begin_load_interval() {
  read -r busy_ticks total_ticks <<<"$(cpu_ticks)"
  load_is_low='' load_interval_end=$((SECONDS + load_interval))
}

measure_load() {
  local busy=$busy_ticks total=$total_ticks
  begin_load_interval
  ((100 * (busy_ticks - busy) >= low_load * (total_ticks - total))) || load_is_low=yes
}

start_step() { # NAME
  [[ ${queue_of[$1]} == cpu ]] || begin_load_interval
  rm -f "$records/$1"
  set -m # a process group of its own, in which SIGINT is not ignored
  (
    set +e
    [[ ${queue_of[$1]} != cpu ]] || renice -n 19 -p "$BASHPID" >/dev/null
    eval "${command_of[$1]}"
  ) </dev/null >"$logs/$1.log" 2>&1 &
  set +m
  pid_of[$1]=$! start_of[$1]=$SECONDS state_of[$1]=running
}

# True if a step failed only because a registry did not answer.
only_registry_failed() { # LOG STATUS
  local silent tests
  silent=$(grep -ac '^NO REGISTRY: ' "$1") || return 1
  tests=$(grep -acE '^ *[0-9/]+ +Test +#[0-9]+: .*\*\*\*(Failed|Timeout|Exception|Not Run)' "$1") || true
  (($2 == 69 || (tests > 0 && tests <= silent)))
}

finish_step() { # NAME
  local log=$logs/$1.log status=0 result=ok
  wait "${pid_of[$1]}" || status=$?
  unset "pid_of[$1]"
  if ((status != 0)); then
    result=FAILED
    ! only_registry_failed "$log" "$status" || result=not-run
  fi
  state_of[$1]=$result
  { say "$result $((SECONDS - start_of[$1]))" && grep -aE '^(REPEATED|SKIPPED|NO REGISTRY|COUNTS): ' "$log"; } >"$records/$1" || true
  # A failed build or check has no test cases, but the summary must not say "0 failed".
  [[ $result != FAILED ]] || grep -qE '^COUNTS: [0-9]+ [1-9]' "$records/$1" || say 'COUNTS: 0 1 0' >>"$records/$1"
  # The step may have seen an edit, so a later run must not rely on it.
  [[ $result != ok || $records == */"$(source_id)" ]] || say EDITED >>"$records/$1"
  report_step "$1"
  [[ $result != FAILED ]] || { say "    the end of $log:" && tail -n 30 "$log" | sed 's/^/    /'; }
}

is_ready() { [[ ${state_of[$1]} == pending && (-z ${prerequisite_of[$1]} || ${state_of[${prerequisite_of[$1]}]} == ok) ]]; }

cpu_has_backlog() {
  local name
  for name in "${steps[@]}"; do
    if [[ ${queue_of[$name]} == cpu ]] && is_ready "$name"; then return 0; fi
  done
  return 1
}

has_room() { # QUEUE
  local name running=0 limit
  [[ $1 != cpu ]] || return 0
  limit=$(($(cores) < 2 ? 2 : $(cores)))
  for name in "${!pid_of[@]}"; do
    [[ ${queue_of[$name]} != cpu ]] || continue
    [[ ${queue_of[$name]} != quiet && $1 != quiet ]] || return 1
    ((++running))
  done
  ! cpu_has_backlog || limit=$((limit / 2))
  ((running < limit)) || [[ -n $load_is_low ]]
}

start_ready_steps() {
  local name busy=' '
  for name in "${!pid_of[@]}"; do busy+="${queue_of[$name]} "; done
  [[ $busy != *' alone '* ]] || return 0
  for name in "${steps[@]}"; do
    if is_ready "$name" && [[ "$busy alone " != *" ${queue_of[$name]} "* ]] && has_room "${queue_of[$name]}"; then
      start_step "$name"
      busy+="${queue_of[$name]} "
    fi
  done
  for name in "${steps[@]}"; do
    if ((${#pid_of[@]} == 0)) && is_ready "$name"; then start_step "$name"; fi
  done
}

show_running_steps() {
  local name line=running:
  for name in "${!pid_of[@]}"; do line+=" $name ($((SECONDS - start_of[$name])) s)"; done
  printf '\r%.79s\e[K' "$line"
}

# shellcheck disable=SC2317  # called by a trap
stop_steps() { # SIGNAL EXIT_CODE
  local pid
  trap '' INT TERM HUP
  for pid in "${pid_of[@]}"; do kill -s "$1" -- "-$pid" 2>/dev/null || true; done
  for pid in "${pid_of[@]}"; do wait_for 30 eval "! kill -0 -- -$pid 2>/dev/null" || kill -s KILL -- "-$pid"; done
  say ''
  exit "$2"
}

# Runs all steps, and records their results in build/results.
run_steps() { # [--resume]
  local name
  records=build/results/$(source_id)
  mkdir -p "$logs" "$records"
  [[ ${1:-} != --resume ]] || resume_steps
  trap 'stop_steps INT 130' INT
  trap 'stop_steps TERM 143' TERM HUP
  begin_load_interval
  start_ready_steps
  while ((${#pid_of[@]} > 0)); do
    [[ ! -t 1 ]] || show_running_steps
    sleep 0.25
    ((SECONDS < load_interval_end)) || { measure_load && start_ready_steps; }
    for name in "${!pid_of[@]}"; do
      kill -0 "${pid_of[$name]}" 2>/dev/null || { finish_step "$name" && start_ready_steps; }
    done
  done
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
    grep -anE -A4 ': Failure$|^(FAIL|ERROR): |(Error|Exception): |(error|ERROR): |Sanitizer: |^FAILED' "$logs/$name.log" |
      head -n 40 | sed 's/^/    /' || true
    # A fuzzer tries other inputs in each run. To repeat a failure, one needs the broken check and the input.
    grep -aE '^(fuzz|Base64): ' "$logs/$name.log" | head -n 10 | sed 's/^/    /' || true
  done
  say ''
  say "$SECONDS s in total"
  [[ -z $failed ]] || say "failed: ${failed% }"
  [[ -z $unanswered ]] || say "not run, because a registry did not answer: ${unanswered% }"
  [[ -z $blocked ]] || say "not run, because they need one of those: ${blocked% }"
  for name in "${steps[@]}"; do [[ ${state_of[$name]} == pending ]] || cat "$records/$name"; done |
    awk '$1 == "COUNTS:" { p += $2; f += $3; s += $4 } END { if (p + f + s) print p " passed, " f " failed, " s " skipped" }'
  [[ -z $failed ]] || exit 1
  [[ -z $unanswered ]] || exit 69
  exit 0
}

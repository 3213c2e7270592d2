# shellcheck shell=bash
# Runs the steps of scripts/test, each with a log of its own, and sums them up. To be sourced after common.sh.
#
# Lines of a log that begin with one of these words are shown, whatever becomes of the step:
#   REPEATED:     a test missed a deadline while the machine stalled, and ran again
#   SKIPPED:      something did not run
#   NO REGISTRY:  a registry of packages did not answer

logs=build/logs
dry_run=
ran=()
failed=()
unanswered=()

begin_steps() {
  began_all=$SECONDS
  mkdir -p "$logs"
  trap 'exit 130' INT
}

# Prints how many tests of a log of ctest passed, failed and were skipped.
count_tests() { # LOG...
  awk '$2 == "Test" && $3 ~ /^#[0-9]+:$/ { if (/ Passed /) p++; else if (/\*\*\*Skipped/) s++; else f++ }
    END { print p + 0, f + 0, s + 0 }' "$@" </dev/null
}

# True if a step failed only because a registry did not answer.
only_registry_failed() { # LOG STATUS
  local silent tests
  silent=$(grep -ac '^NO REGISTRY: ' "$1") || return 1
  read -r _ tests _ < <(count_tests "$1")
  (($2 == 69 || (tests > 0 && tests <= silent)))
}

step() { # NAME COMMAND...; fails if COMMAND does
  local name=$1 log=$logs/$1.log began=$SECONDS status=0 result=ok
  shift
  if [[ -n $dry_run ]]; then
    say "${*@Q}"
    return 0
  fi
  printf '%-20s ' "$name"
  ran+=("$log")
  "$@" </dev/null >"$log" 2>&1 || status=$?
  if ((status != 0)) && only_registry_failed "$log" "$status"; then
    result='not run'
    unanswered+=("$name")
  elif ((status != 0)); then
    result=FAILED
    failed+=("$name")
  fi
  printf '%-7s %4d s\n' "$result" $((SECONDS - began))
  sed -nE 's/^(REPEATED|SKIPPED|NO REGISTRY): /    &/p; s/^\s+[0-9]+ - (.*) \(Skipped\)$/    SKIPPED: \1/p' "$log"
  if [[ $result == FAILED ]]; then
    say "    the end of $log:"
    tail -n 30 "$log" | sed 's/^/    /'
  fi
  ((status == 0))
}

# Prints the summary, and exits.
end_steps() {
  local name passed failures skipped
  [[ -z $dry_run ]] || exit 0
  # What failed is often far from the end of a log, so print the first failures.
  for name in "${failed[@]}"; do
    say ''
    say "the first failures in $logs/$name.log:"
    grep -anE -A4 ': Failure$|^(FAIL|ERROR): |(Error|Exception): |(error|ERROR): |Sanitizer: |^FAILED' "$logs/$name.log" |
      head -n 40 | sed 's/^/    /' || true
    # A fuzzer tries other inputs in each run. To repeat a failure, one needs the broken check and the input.
    grep -aE '^(fuzz|Base64): ' "$logs/$name.log" | head -n 10 | sed 's/^/    /' || true
  done
  say ''
  say "$((SECONDS - began_all)) s in total"
  ((${#failed[@]} == 0)) || say "failed: ${failed[*]}"
  ((${#unanswered[@]} == 0)) || say "not run, because a registry did not answer: ${unanswered[*]}"
  read -r passed failures skipped < <(count_tests "${ran[@]}")
  ((passed + failures + skipped == 0)) || say "$passed passed, $failures failed, $skipped skipped"
  ((${#failed[@]} == 0)) || exit 1
  ((${#unanswered[@]} == 0)) || exit 69
  exit 0
}

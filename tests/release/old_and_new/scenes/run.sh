# shellcheck shell=bash
# run: exit codes, the environment of the command, the output, and lost locks.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
for code in 0 1 64 75 76 255; do redlock run a -- sh -c "exit $code"; done
redlock run a -- sh -c 'kill -9 $$'
redlock run a -- sh -c 'echo out; echo err >&2'
redlock --json run a -- echo mine
redlock run a -- no-such-command
redlock --json run a -- /no/such/command
redlock run a -- /
redlock --json run a -- /
# shellcheck disable=SC2016  # for the shell inside
redlock run --ttl 20s a -- sh -c 'echo "$REDLOCK_NAME ${#REDLOCK_TOKEN} ${REDLOCK_FENCE-none} ${REDLOCK_PASSWORD-none}"; env | grep -c "^REDLOCK_"'
# shellcheck disable=SC2016
redlock run --fence a -- sh -c 'test "$REDLOCK_FENCE" -gt 0 && redlock extend "$REDLOCK_NAME" "$REDLOCK_TOKEN"'
# shellcheck disable=SC2016
redlock run --ttl 20s a -- sh -c 'redlock release "$REDLOCK_NAME" "$REDLOCK_TOKEN"; exit 5'
redlock run --ttl 20s a -- sh -c 'redlock break --yes --now a >/dev/null' # its table has times
redlock run --ttl 2s a -- sleep 3
redlock run --ttl 1s --max-hold 2s a -- sleep 20
redlock run --ttl 2s --max-hold 3s --grace 300ms a -- sh -c 'trap "" TERM; sleep 20; sleep 20'
SEND=TERM AFTER_OUTPUT=1 redlock run --ttl 20s a -- sh -c 'echo started; exec sleep 20'

quietly redlock acquire --ttl 30s held
everywhere held
redlock run --try held -- echo not
redlock --json run --try held -- echo not
redlock run --wait 300ms held -- echo not
redlock run --try --conflict-exit-code 3 held -- echo not
redlock run --try --conflict-exit-code 0 held -- echo not
redlock -v run --try --conflict-exit-code 0 held -- echo not
redlock -q run --try held -- echo not
SEND=TERM redlock run held -- echo not
SEND=HUP redlock --json run held -- echo not
SEND=INT redlock acquire held
SEND=TERM redlock --json acquire held

redlock run --try --no-release --ttl 5s --conflict-exit-code 0 job -- echo 'done'
redlock run --try --no-release --ttl 5s --conflict-exit-code 0 job -- echo again
redlock run --wait 60s job -- echo later

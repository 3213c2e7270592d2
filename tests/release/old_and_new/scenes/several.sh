# since: 1bb6698
# servers: 3
# shellcheck shell=bash
# run with several names, nested runs, and --at-least.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
# shellcheck disable=SC2016  # for the shell inside
redlock run a b c -- sh -c 'echo "$REDLOCK_NAME ${#REDLOCK_TOKEN} $REDLOCK_OUTER"'
redlock run b a -- sh -c 'exit 3'
redlock run a a -- true
redlock run --ttl 20s a b -- redlock acquire --try b
redlock run --ttl 20s a -- redlock run --wait 1s a -- echo inner
# shellcheck disable=SC2016
redlock run --fence a b -- sh -c 'test "$REDLOCK_FENCE" -gt 0'
quietly redlock acquire --ttl 30s held
everywhere held
redlock run --try free held -- echo not
redlock run --wait 300ms --conflict-exit-code 3 held free -- echo not
nowhere free
redlock run --try free -- echo free
redlock run --try --at-least 20s --ttl 25s job -- echo once
redlock run --try --at-least 20s --ttl 25s --conflict-exit-code 0 job -- echo again
redlock run --metrics-file job.prom m -- true
redlock run m -- sed 's/ [^ ]*$//; /^#/d' job.prom
for command in list top replace exporter agent bench; do redlock help "$command"; done

# shellcheck shell=bash
# Shared functions of the scenes. A scene is a script that calls `redlock` as a user does, on its own new masters that
# are not yet marked ready. scripts/old-and-new runs it with the released program and with today's, and compares each
# call.
#
# A line `# servers: ...` sets the number of masters (5 by default) and options for redis-server. With a line
# `# since: COMMIT`, the scene is only for that released version and later ones. A scene can use:
#   $REDLOCK_NODES, $nodes   the masters' URLs, as a setting and as an array
#   $DEAD, $dead             URLs of three ports on which nothing listens, in the same forms
#   SEND=TERM redlock ...    sends that signal as soon as the CLI handles signals
# The configuration file of all scenes makes the CLI wait for slow nodes, so a test with a hanging node needs
# --node-timeout.

# shellcheck disable=SC2034,SC2153  # for the scenes, and from whoever runs them
{
  IFS=, read -ra nodes <<<"$REDLOCK_NODES"
  IFS=, read -ra dead <<<"$DEAD"
  read -ra pids <<<"$PIDS"
  stranger=00000000000000000000000000000001
}

on() { redis-cli -u "${nodes[$1 - 1]}" --no-auth-warning "${@:2}"; } # NUMBER COMMAND...
quietly() { "$@" >/dev/null 2>&1; }

# Runs the CLI without a record, for calls whose number or result depends on timing.
unrecorded() { "$OLD_AND_NEW_PROGRAM" "$@"; }
# until_shown NAME TEXT: waits until the JSON of `inspect` contains the text.
until_shown() { until unrecorded --json inspect "$1" | grep -qF -- "$2"; do sleep 0.02; done; }

# Waits until every master has a key of this name, or none has.
count() { for ((i = 1; i <= ${#nodes[@]}; ++i)); do on "$i" EXISTS "${prefix-lock:}$1"; done | grep -c 1; }
everywhere() { until (($(count "$1") == ${#nodes[@]})); do sleep 0.02; done; }
nowhere() { until (($(count "$1") == 0)); do sleep 0.02; done; }

# hang NUMBER..., resume NUMBER...: stops a master, which then accepts connections without answering, and continues it.
hang() { for i; do kill -STOP "${pids[i - 1]}"; done; }
resume() { for i; do kill -CONT "${pids[i - 1]}"; done; }

# since: 1bb6698
# servers: 4
# shellcheck shell=bash
# replace, with the list of nodes from before and from after it.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
before=${nodes[0]},${nodes[1]},${nodes[2]}
after=${nodes[0]},${nodes[1]},${nodes[3]}
export REDLOCK_NODES=$before REDLOCK_MAX_TTL=3s
quietly redlock init
redlock --json replace "${nodes[2]}"
redlock --json replace "${dead[0]}" "${nodes[3]}"
redlock --json replace "${nodes[2]}" "${nodes[1]}"
redlock --json replace "${nodes[2]}" "${dead[0]}"
redlock --json replace "${nodes[2]}" "${nodes[3]}"
redlock replace "${nodes[2]}" "${nodes[3]}"
redlock --json status
redlock acquire --wait 20s a
export REDLOCK_NODES=$after
redlock --json status
redlock acquire --wait 20s b

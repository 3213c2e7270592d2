# since: 1bb6698
# servers: 3
# shellcheck shell=bash
# list, and what it and inspect say about holders and waiters.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
redlock list
redlock --json list
for name in order:1 order:2 stock; do
  token=$(redlock acquire --ttl 30s --note "about $name" "$name")
  everywhere "$name"
  redlock extend --ttl 30s "$name" "$token"
done
redlock list
redlock --json list --sort name
redlock --json list --sort name 'order:*'
redlock --json list --older-than 10m
redlock --json list --waited-for
unrecorded run --wait 60s stock -- true &
until_shown stock '"waiting":1'
redlock --json list --waited-for
redlock --json inspect stock
redlock release stock "$token"
wait
nowhere stock
for i in 1 2 3; do on "$i" SET lock:endless x; done
redlock --json list --sort name
redlock --json list --sort size
redlock --json list a b
REDLOCK_NODES=${nodes[0]},${dead[0]},${dead[1]} redlock --json list order:1
redlock top

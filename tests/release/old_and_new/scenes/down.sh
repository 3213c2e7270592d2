# shellcheck shell=bash
# Dead and hanging nodes: with a majority everything works, without one each command says so.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
three=${nodes[0]},${nodes[1]},${nodes[2]}
few=${nodes[0]},${nodes[1]},$DEAD
some=$three,${dead[0]},${dead[1]}
token=$(REDLOCK_NODES=$some redlock acquire --ttl 20s a)
REDLOCK_NODES=$some redlock extend a "$token"
REDLOCK_NODES=$some redlock --json inspect a
REDLOCK_NODES=$some redlock --json release a "$token"
REDLOCK_NODES=$some redlock run a -- true
REDLOCK_NODES=$some redlock --json status
export REDLOCK_NODES=$few
for json in '' --json; do
  redlock ${json:+"$json"} acquire --try a
  redlock ${json:+"$json"} acquire --wait 200ms a
  redlock ${json:+"$json"} run --try a -- echo not
  redlock ${json:+"$json"} extend a "$stranger"
  redlock ${json:+"$json"} release a "$stranger"
  redlock ${json:+"$json"} inspect a
  redlock ${json:+"$json"} break --yes a
  redlock ${json:+"$json"} status
  redlock ${json:+"$json"} init
  redlock ${json:+"$json"} doctor
done
SEND=TERM redlock acquire a
export REDLOCK_NODES=$three,${nodes[3]},${nodes[4]}
hang 1 2 3
redlock --node-timeout 100ms --json acquire --try a
redlock --node-timeout 100ms run --try a -- echo not
redlock --node-timeout 100ms --connect-timeout 1s --json inspect a
resume 1 2 3

# since: 1bb6698
# servers: 3
# shellcheck shell=bash
# Shared locks and permits.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
first=$(redlock acquire --shared --ttl 30s r)
everywhere r
redlock --json inspect r
second=$(redlock acquire --shared --try --ttl 30s r)
redlock acquire --try r
redlock acquire --try --permits 2 r
redlock run --try --shared r -- echo reads
redlock run --try r -- echo not
redlock extend --ttl 30s r "$first"
redlock release r "$stranger"
redlock release r "$first"
redlock acquire --try r
redlock release r "$second"
nowhere r
redlock --json acquire --try r

first=$(redlock acquire --permits 2 --ttl 30s p)
everywhere p
redlock --json list p
redlock acquire --permits 2 --wait 10s --ttl 30s p
redlock acquire --permits 2 --try p
redlock acquire --shared --try p
redlock release p "$first"
redlock run --permits 2 --wait 10s p -- echo permitted
redlock break --yes --now p
for wrong in 0 x 100000; do redlock --json acquire --permits "$wrong" q; done
redlock --json acquire --shared --permits 2 q

# shellcheck shell=bash
# inspect and break: a lock that is free, held or split, and keys that are not locks.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
redlock inspect a
redlock --json inspect a b
quietly redlock acquire --ttl 30s a
everywhere a
redlock inspect a
redlock --json inspect a b
redlock break a
redlock --json break a
redlock --json break --yes --now a
nowhere a
redlock --json break --yes a
redlock break -y a
redlock -q break --yes a
quietly redlock acquire --ttl 5s a
everywhere a
redlock --json break --yes a
quietly redlock acquire --ttl 5s a
everywhere a
redlock break --yes a
quietly redlock acquire --ttl 30s a
everywhere a
SEND=TERM redlock --json break --yes a
SEND=INT redlock break --yes a
redlock -q break --yes --now a

on 1 SET lock:endless x
redlock inspect endless
redlock --json inspect fine endless
redlock break --yes --max-ttl 500ms endless
on 2 RPUSH lock:list x
redlock --json inspect list
redlock --json break --yes --now list
for i in 1 2 3 4 5; do on "$i" SET lock:split "$((i / 2))" PX 60000; done
redlock inspect split
redlock --json inspect split
redlock --json break --yes --now split
for i in 1 2 3 4 5; do on "$i" SET lock:bytes $'\e[2J\xff' PX 60000; done
redlock --json inspect bytes

# since: 1bb6698
# servers: 1
# shellcheck shell=bash
# The commands on an SQLite file, and with database servers that do not answer.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
export REDLOCK_NODES=sqlite:$PWD/locks.db
redlock --json init
redlock --json init
redlock --json status
redlock --json doctor
token=$(redlock acquire --ttl 30s --note why a)
redlock --json acquire --try a
redlock --json extend --ttl 30s a "$token"
redlock --json extend a "$stranger"
redlock --json inspect a b
redlock --json list
redlock --json release a "$token"
redlock --json release a "$token"
redlock --json acquire --fence --ttl 30s f
redlock --json break --yes --now f
redlock --json acquire --shared r
redlock run --try r -- echo not
redlock run a b -- echo both
redlock --json --deployment other acquire --try a
redlock --json --nodes "sqlite:$PWD/no/folder.db" acquire --try a
for kind in postgresql mariadb; do
  export REDLOCK_NODES=$kind://app@${dead[0]#redis://}/shop
  redlock init --print-sql
  redlock --json status
  redlock --json acquire --try a
  REDLOCK_NODES="$REDLOCK_NODES?lock=session" redlock --json acquire a
  REDLOCK_NODES="$REDLOCK_NODES?lock=session" redlock run --try a -- echo not
done

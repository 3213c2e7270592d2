# since: 1bb6698
# servers: 3
# shellcheck shell=bash
# The commands of the agent, as a client of Redis sends them.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
ask() { OLD_AND_NEW_CLIENT=redis-cli redlock -s agent.sock --no-raw "$@"; }
release='if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end'
quietly redlock init
redlock --json agent --listen nonsense
unrecorded agent --listen "unix:$PWD/agent.sock" &
until quietly redis-cli -s agent.sock PING; do sleep 0.02; done
ask PING
ask SET a mine NX PX 20000
everywhere a
ask SET a other NX PX 20000
ask GET a
ask EXISTS a
ask PTTL a
ask PEXPIRE a 25000
ask SET a mine XX PX 26000
redlock run --try a -- echo not
ask EVAL "$release" 1 a other
sha=$(ask SCRIPT LOAD "$release" | tr -d '"')
ask EVALSHA "$sha" 1 a mine
ask EVALSHA 0000000000000000000000000000000000000000 0
nowhere a
ask GET a
ask PTTL a
ask DEL a
ask SET b mine NX EX 20
ask SET b shorter PX 1000
ask SET b other PX 20000
ask DEL b
ask SET c endless NX
ask SET long mine NX PX 100000
ask SET value mine NX PX 20000
ask SET value changed XX PX 21000
ask SET value other NX PX 20000
ask SET value again XX PX 22000
ask INCR c
ask -n 1 SET d mine NX PX 20000
redlock run --try db1:d -- echo not
printf 'WATCH e\nMULTI\nSET e mine NX PX 20000\nGET e\nEXEC\n' | ask

ask REDLOCK.INSPECT job
ask REDLOCK.ACQUIRE job 20000 NOTE why
ask REDLOCK.ACQUIRE job 20000 WAIT 20000 FENCE
ask REDLOCK.ACQUIRE job 20000 SOON
token=$(redlock acquire --ttl 30s --note why held)
everywhere held
redlock extend --ttl 30s held "$token"
ask REDLOCK.ACQUIRE held 20000
ask REDLOCK.INSPECT held
ask REDLOCK.RELEASE held "$stranger"
ask SET held mine NX PX 20000

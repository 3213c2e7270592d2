# servers: 3
# shellcheck shell=bash
# init, status and doctor: with new masters, ready ones, settling ones, and other settings.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
redlock status
redlock --json status
redlock --json doctor
redlock doctor
redlock --nodes "${nodes[0]},${nodes[1]},${dead[0]}" --json init
redlock --json init
redlock init
redlock --json init
redlock status
redlock --json status
redlock --no-guard --json status
redlock --json doctor
redlock --max-ttl 20s --json status
REDLOCK_MAX_TTL=20s redlock --json status
REDLOCK_DEPLOYMENT=other redlock --json status
redlock --deployment other --json acquire --try n
redlock --nodes "${nodes[0]},${nodes[1]},${dead[0]}" status
redlock --nodes "${nodes[0]},${dead[0]},${dead[1]}" --json status
redlock init --force
redlock --json init --force --yes
redlock --json init --yes --force-node "${nodes[0]}"
redlock init --yes --force-node "${nodes[1]#redis://}"
redlock init -y --force-node "${dead[0]}"
redlock --deployment b init --reconfigure
redlock --deployment b --json init --reconfigure -y
redlock --deployment b --json status
redlock --deployment b acquire --try n
redlock --deployment b --json acquire --try n
redlock --json acquire --try n
redlock --no-guard --json acquire --try n
on 1 SET lock:endless x
redlock --json doctor
redlock doctor --lock-user nobody
SEND=INT AFTER_OUTPUT=1 redlock --json status --watch=100ms | head -n 1
SEND=TERM AFTER_OUTPUT=1 redlock status --watch | head -n 1
redlock status --watch=1ms

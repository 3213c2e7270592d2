# servers: 3
# shellcheck shell=bash
# Settings: the released example file; each setting in a file, in the environment and on the command line; and mistakes.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
redlock config
redlock --json config
redlock --json --config "$RELEASED/docs/redlock.conf" config
REDLOCK_CONFIG=$RELEASED/docs/redlock.conf redlock --json config
# Each setting that the example file shows as a comment must work.
grep -E '^#[a-z-]+ = ' "$RELEASED/docs/redlock.conf" | grep -v '= /' | while read -r line; do
  line=${line#\#}
  printf '%s\n' "$line" >"${line%% *}.conf"
  env -u REDLOCK_NODES -u REDLOCK_CONFIG redlock --json --config "${line%% *}.conf" config
done
printf '# ours\n; too\nnodes = %s\nprefix = "mine:"\nttl = 20s\nmax-ttl = 30s\nnode-timeout = 5s\nconnect-timeout = 20s\n' "$REDLOCK_NODES" >redlock.conf
mkdir -p home/.config/redlock xdg/redlock
cp redlock.conf home/.config/redlock
sed 's/mine:/xdg:/' redlock.conf >xdg/redlock/redlock.conf
here() { env -u REDLOCK_NODES -u REDLOCK_CONFIG "$@"; }
here redlock --config redlock.conf --json acquire a
prefix=mine: everywhere a
here HOME="$PWD/home" XDG_CONFIG_HOME='' redlock --json acquire --try a
here HOME="$PWD/home" XDG_CONFIG_HOME='' redlock --json config
here HOME="$PWD/home" XDG_CONFIG_HOME="$PWD/xdg" redlock --json acquire --try a
here HOME="$PWD/home" XDG_CONFIG_HOME="$PWD/xdg" redlock --json config
here REDLOCK_CONFIG=redlock.conf REDLOCK_MAX_TTL=25s REDLOCK_GUARD_GRACE=9s REDLOCK_DEPLOYMENT=d redlock --json config
here REDLOCK_TLS_CA=ca REDLOCK_TLS_CERT=cert REDLOCK_TLS_KEY=key REDLOCK_TLS_SERVER_NAME=n redlock --json config
redlock --json --prefix line: --ttl 5s config
redlock --json --prefix line: --max-ttl 5s --deployment d --guard-grace 3s --no-guard --no-line --connect-timeout 2s --node-timeout 60ms --color never config

# A mistake in the file: exit code 64, and a message that names the place.
while read -r line; do
  printf '%s\n' "$line" >"wrong ${line%% *}.conf"
  REDLOCK_NODES='' redlock --config "wrong ${line%% *}.conf" --json inspect a
done <<'END'
ttl = 10
max-ttl = x
ttl = 40s
connect-timeout = -1s
no-guard = yes
color = blue
nodes = http://a
node = redis://a
password-file = nowhere
no value
END
redlock --config nowhere inspect a
redlock --config . inspect a
REDLOCK_CONFIG=nowhere redlock inspect a
REDLOCK_NODES=nonsense redlock inspect a
REDLOCK_NODES='' redlock --json inspect a
REDLOCK_GUARD_GRACE=x redlock inspect a
REDLOCK_MAX_TTL=x redlock --json inspect a
NO_COLOR=1 redlock --color always inspect a

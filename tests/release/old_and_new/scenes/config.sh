# since: 1bb6698
# servers: 1
# shellcheck shell=bash
# config, with the settings and the forms of values that the first version lacks.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
redlock --json --colour never --log-format json --max-ttl 1.5m --node-timeout '70 ms' config
redlock --json --nodes "${nodes[0]#redis://}, ${dead[0]#redis://}" config
redlock --json --nodes "sqlite:$PWD/locks.db" config
redlock --json --nodes "postgresql://app:secret@${dead[0]#redis://}/shop?lock=session&connections=5" config
redlock --json --nodes "mariadb://app@${dead[0]#redis://}/shop" config
redlock --json --nodes "mariadb://app@${dead[0]#redis://}/shop?lock=other" config
while read -r name line; do
  printf '%s\n' "$line" >"$name.conf"
  redlock --json --config "$name.conf" config
done <<'END'
fraction ttl = 2.5s
format log-format = json
comment prefix = lock: # ours
quotes prefix = 'lock:'
END

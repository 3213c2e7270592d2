# servers: 3 --requirepass geheim
# shellcheck shell=bash
# Masters with a password: in the URL, in the environment, in a file, wrong, and missing.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
for json in '' --json; do
  redlock ${json:+"$json"} init
  redlock ${json:+"$json"} status
  redlock ${json:+"$json"} doctor
  redlock ${json:+"$json"} acquire --try a
  redlock ${json:+"$json"} run --try a -- echo not
  redlock ${json:+"$json"} extend a "$stranger"
  redlock ${json:+"$json"} release a "$stranger"
  redlock ${json:+"$json"} inspect a
  redlock ${json:+"$json"} break --yes a
  REDLOCK_PASSWORD=falsch redlock ${json:+"$json"} acquire --try a
done
REDLOCK_PASSWORD=geheim redlock --json init
REDLOCK_PASSWORD=geheim redlock --json acquire a
printf 'geheim\r\nanother line\n' >password
chmod 600 password
REDLOCK_PASSWORD=falsch redlock --password-file password --json acquire b
redlock --nodes "${REDLOCK_NODES//redis:\/\//redis://default:geheim@}" --json acquire c
redlock --nodes "${REDLOCK_NODES//redis:\/\//redis://:geheim@}" --json config
printf 'nodes = %s\npassword-file = password\n' "$REDLOCK_NODES" >file
REDLOCK_NODES='' redlock --config file run d -- sh -c 'env | grep -c PASS'
REDLOCK_PASSWORD=geheim redlock run e -- sh -c 'env | grep -c PASS'

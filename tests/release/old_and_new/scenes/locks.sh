# shellcheck shell=bash
# acquire, extend and release: of a free lock, of one that another client holds, and after the release.
# shellcheck source=tests/release/old_and_new/scenes/common.sh
source "$COMMON"
quietly redlock init
token=$(redlock acquire --ttl 20s a)
everywhere a
redlock extend --ttl 30s a "$token"
redlock --json extend a "$token"
redlock acquire --try a
redlock --json acquire --try a
redlock acquire --wait 0s a
redlock --json acquire --wait 300ms a
redlock extend a "$stranger"
redlock --json extend a "$stranger"
redlock release a "$stranger"
redlock --json release a "$stranger"
redlock release a "$token"
redlock release a "$token"
redlock -q release a "$token"
redlock --json release a "$token"
redlock extend a "$token"

token=$(redlock --json acquire --ttl 20s --wait 10s b | grep -o '[0-9a-f]\{32\}')
everywhere b
redlock --json release b "$token"
redlock acquire --fence f
redlock --json acquire --fence g
redlock acquire --json --no-guard --no-line -- -name
redlock acquire 'größe 1'
redlock acquire --ttl nonsense --ttl 5s twice
redlock --prefix p: --json acquire a
prefix=p: everywhere a
redlock --json --prefix=p: acquire --try a
redlock -v acquire v
redlock acquire --ttl 29s --max-ttl 30s n
redlock acquire --ttl=500ms m
redlock acquire m # after the lock has expired
redlock --nodes "${nodes[0]},${nodes[1]},${nodes[2]},${nodes[3]}" inspect none
redlock --no-guard --nodes "${nodes[0]}" acquire --try alone

# shellcheck shell=bash
# Makes the archives of a release. Sourced by scripts/release, after common.sh and apt.sh.
# shellcheck disable=SC2154  # common.sh sets root

# The packages whose code is in the CLI. gcc-12-base has the licence of the C++ library. Only the static binary
# contains SQLite.
linked_in=(libhiredis-dev libuv1-dev libssl-dev liblua5.1-0-dev libfmt-dev prometheus-cpp-dev
  lua-cjson-dev libexpected-dev libcli11-dev nlohmann-json3-dev gcc-12-base libsqlite3-dev)
# Debian has no static libraries of these, so cmake/RedlockPortable.cmake compiles its source packages.
compiled_here=(fmtlib prometheus-cpp)

# Unpacks today's versions of these packages, with Debian's security updates, and the headers of the databases.
fetch_libraries() { # ARCHITECTURE DIRECTORY
  local -x APT_CONFIG=$2/apt/apt.conf
  local file name
  rm -rf "$2"
  (unset APT_CONFIG && prepare_apt "$2/apt" bookworm "$1") || true # the next update tells an outage from other failures
  sed -i 'p; s/^deb /deb-src /' "$2/apt/sources.list"
  sed -i /-backports/d "$2/apt/sources.list"
  apt_get update --error-on=any
  apt_get install --download-only --no-install-recommends "${linked_in[@]}" libpq-dev libmariadb-dev
  rm "$2"/apt/archives/libc6{,-dev}_*.deb # the compiler has its own, and the headers of two versions do not mix
  for file in "$2"/apt/archives/*.deb; do dpkg-deb -x "$file" "$2"; done
  for name in "${linked_in[@]}"; do dpkg-deb --show "$2/apt/archives/${name}_"*.deb; done >"$2/versions"
  # The static binary contains the compiler's C library.
  name=libc6-dev
  [[ $1 == "$(dpkg --print-architecture)" ]] || name+=-$1-cross
  dpkg-query --show --showformat 'libc6-dev\t${Version}\n' "$name" >>"$2/versions"
  mkdir "$2/sources"
  for name in "${compiled_here[@]}"; do
    (cd "$2/apt" && apt_get source --download-only "$name")
    dpkg-source --no-copy --extract "$2/apt/${name}_"*.dsc "$2/sources/$name"
  done
  rm -r "$2/apt"
}

apt_get() { python3 "$root/scripts/shared/registry.py" Debian apt-get -q -y "$@"; }

copy_licences() { # LIBRARIES DIRECTORY
  local name
  mkdir "$2"
  cp "$1/versions" "$2/VERSIONS"
  for name in "${linked_in[@]}"; do cp -L "$1/usr/share/doc/$name/copyright" "$2/$name"; done
  cp -L /usr/share/doc/libc6-dev/copyright "$2/libc6-dev"
  # Debian's files only refer to the long licences.
  grep -ohP '/usr/share/common-licenses/[\w.-]*\w' "$2"/* | sort -u | xargs cp -L -t "$2"
}

# Packs PROGRAM as FILE, which unpacks to a directory of the same name. NATIVE is the build that made the other files.
pack_archive() { # PROGRAM LIBRARIES NATIVE FILE
  local name top
  name=$(basename "$4" .tar.gz)
  top=$2/archive/$name
  rm -rf "$top"
  install -D "$1" "$top/bin/redlock"
  install -D -m 644 -t "$top/share/man/man1" "$3/redlock.1.gz"
  install -D -m 644 -t "$top/share/bash-completion/completions" "$3/completions/bash/redlock"
  install -D -m 644 -t "$top/share/zsh/site-functions" "$3/completions/zsh/_redlock"
  install -D -m 644 -t "$top/share/fish/vendor_completions.d" "$3/completions/fish/redlock.fish"
  install -D -m 644 -t "$top/share/doc/redlock" LICENSE CHANGELOG.md docs/redlock.schema.json
  install -D -m 644 -t "$top/share/doc/redlock/examples" docs/redlock.conf
  copy_licences "$2" "$top/share/doc/redlock/licenses"
  tar --create --directory "$2/archive" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$name" |
    gzip -9n >"$4"
}

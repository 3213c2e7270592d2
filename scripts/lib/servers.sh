# shellcheck shell=bash
# Fetches Redis, compatible servers and databases, each into a directory of its own. It installs nothing. Most are packages of a Debian
# release. Those that Debian lacks come from conda-forge, with micromamba. Sourced by scripts/servers.
#
# Each directory has the programs `redis-server` and `redis-sentinel`, whatever the product calls them, or those of a
# database. If the directory comes first on PATH, every test starts this server. The file is the program itself, not a wrapper
# script. So its process id, its name and LD_PRELOAD work as usual. patchelf sets the path of its libraries in the file.
# shellcheck source=scripts/lib/apt.sh
source "$(dirname "${BASH_SOURCE[0]}")/apt.sh"

# Our name, then where the package and its libraries come from, and what it is called there. With new Debian releases,
# both may change.
catalogue='
redis-6.0     bullseye    redis-server
redis-6.2     conda-forge redis-server=6.2
redis-7.0     bookworm    redis-server
redis-7.2     conda-forge redis-server=7.2
redis-7.4     conda-forge redis-server=7.4
redict-7.3    bookworm    redict-server
valkey-8.0    bookworm    valkey-server
redis-8.0     trixie      redis-server
valkey-8.1    trixie      valkey-server
valkey-next   testing     valkey-server
redis-next    testing     redis-server/experimental
postgresql-18 conda-forge postgresql=18
mariadb-11    trixie      mariadb-server-core
mysql-8.0     conda-forge mysql-server=8.0
mysql-8.4     conda-forge mysql-server=8.4
mysql-9       conda-forge mysql-server=9
'
# PostgreSQL does not run as root, and its user may not look into root's home.
cache=${XDG_CACHE_HOME:-$( ((EUID == 0)) && echo /var/cache || echo "$HOME/.cache")}/redlock/servers

known_servers() { awk 'NF { print $1 }' <<<"$catalogue"; }
entry() { awk -v name="$1" '$1 == name { print $2, $3 }' <<<"$catalogue"; } # SERVER -> SOURCE PACKAGE
directory() { echo "$cache/$1/bin"; }
place_name() { [[ $1 == conda-forge ]] && echo "$1" || echo "Debian $1"; } # SOURCE
program_of() { # SERVER
  case $1 in
    postgresql-*) echo postgres ;;
    mariadb-*) echo mariadbd ;;
    mysql-*) echo mysqld ;;
    *) echo redis-server ;;
  esac
}
is_fetched() { [[ -x $(directory "$1")/$(program_of "$1") && ! -e $cache/$1.new ]]; }
can_fetch() { [[ $(entry "$1") != conda-forge* ]] || command -v micromamba >/dev/null; }
version() { is_fetched "$1" && "$(directory "$1")/$(program_of "$1")" --version | sed -E 's/.*( v=| Ver |SQL\) )([0-9.]+).*/\2/'; }

# Copies the libraries that PROGRAM needs from the directory FROM to TO, and those that they need in turn. The machine's C
# library provides those that are not in FROM.
copy_libraries() { # PROGRAM FROM TO
  local name file
  for name in $(patchelf --print-needed "$1"); do
    [[ ! -e $3/$name ]] || continue
    file=$(find "$2" -name "$name" | head -n 1)
    [[ -n $file ]] || continue
    cp "$(readlink -f "$file")" "$3/$name"
    copy_libraries "$3/$name" "$2" "$3"
  done
}

unpack_debian() { # RELEASE PACKAGE DIRECTORY
  local apt=$cache/apt/$1 libc file
  rm -f "$apt"/archives/*.deb
  APT_CONFIG=$apt/apt.conf apt-get -q -y --no-install-recommends --download-only install "$2" || return 1
  # Use the machine's C library, unless the server was built for a newer one. Libraries that tests load with LD_PRELOAD
  # need the machine's.
  libc=$(dpkg-deb -f "$apt"/archives/libc6_*.deb Version)
  if dpkg --compare-versions "${libc%%-*}" le "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)"; then
    rm "$apt"/archives/libc6_*.deb
  fi
  for file in "$apt"/archives/*.deb; do dpkg-deb -x "$file" "$3" || return 1; done
  rm -f "$apt"/archives/*.deb
}

unpack_conda() { # PACKAGE DIRECTORY
  micromamba create --yes --quiet --root-prefix "$cache/conda" --prefix "$2" --override-channels \
    --channel conda-forge "$1" || return 1
  rm -rf "$cache/conda"
}

# Copies PROGRAM of the unpacked packages to bin/NAME, and lets it use their libraries.
take_program() { # SERVER PROGRAM NAME
  local place=$cache/$1 new=$cache/$1.new loader
  cp "$(readlink -f "$(find "$new/all" -path "*bin/$2")")" "$new/bin/$3" || return 1
  copy_libraries "$new/bin/$3" "$new/all" "$new/lib" || return 1
  loader=$(patchelf --print-interpreter "$new/bin/$3")
  [[ ! -e $new/lib/libc.so.6 ]] || loader=$place/lib/$(basename "$loader")
  # Set an rpath and not a runpath: only an rpath also applies to the libraries that other libraries need.
  patchelf --force-rpath --set-rpath "$place/lib" --set-interpreter "$loader" "$new/bin/$3"
}

unpack() { # SERVER SOURCE PACKAGE
  local place=$cache/$1 new=$cache/$1.new
  rm -rf "$new" "$place"
  mkdir -p "$new"/{bin,lib}
  if [[ $2 == conda-forge && $(program_of "$1") != redis-server ]]; then
    unpack_conda "$3" "$place" && rm -r "$new" # a database needs all its files, and knows where they were installed
    return
  elif [[ $2 == conda-forge ]]; then
    unpack_conda "$3" "$new/all" || return 1
  else
    prepare_apt "$cache/apt/$2" "$2" && unpack_debian "$2" "$3" "$new/all" || return 1
  fi
  if [[ $1 == mariadb-* ]]; then
    take_program "$1" mariadbd mariadbd && take_program "$1" resolveip resolveip || return 1
    mkdir "$new/share" && mv "$new/all/usr/share/mariadb" "$new/share" && ln -s bin "$new/sbin" || return 1
    cp "$new/all/usr/bin/mariadb-install-db" /usr/bin/my_print_defaults "$new/bin" || return 1
  else
    take_program "$1" "${3%%[/=]*}" redis-server && ln -s redis-server "$new/bin/redis-sentinel" || return 1
  fi
  rm -rf "$new/all"
  mv "$new" "$place"
  version "$1"
}

# Fetches SERVER if it is not in the cache, or in any case if AGAIN is set. Prints what it does, and why it fails.
fetch_once() { # SERVER [AGAIN]
  local source package log=$cache/$1.log lock
  if is_fetched "$1" && [[ -z ${2:-} ]]; then return 0; fi
  [[ $1 == mysql-* || $1 == postgresql-* ]] || command -v patchelf >/dev/null ||
    die "patchelf is missing; 'scripts/setup servers' installs it"
  can_fetch "$1" || {
    say "$1: cannot be fetched: it comes from conda-forge, and micromamba is missing"
    return 1
  }
  mkdir -p "$cache"
  exec {lock}>"$cache/lock"
  flock "$lock"
  read -r source package <<<"$(entry "$1")"
  if ! is_fetched "$1" || [[ -n ${2:-} ]]; then # no other process fetched it meanwhile
    say "$1: fetching it from $(place_name "$source")"
    [[ -z ${2:-} ]] || rm -f "$cache/apt/$source/ready"
    # The old package lists may name packages that the mirror no longer has. So fetch the lists again and retry.
    if ! (unpack "$1" "$source" "$package" || {
      rm -f "$cache/apt/$source/ready" && unpack "$1" "$source" "$package"
    }) >"$log" 2>&1; then
      say "$1: cannot be fetched: $(grep -E '^(E|Err|error|scripts)' "$log" | tail -n 1); the whole log: $log"
      exec {lock}>&-
      return 1
    fi
  fi
  exec {lock}>&-
}

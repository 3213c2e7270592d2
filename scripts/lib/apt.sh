# shellcheck shell=bash
# Lets apt download packages of any Debian release and architecture, without installing them. To be sourced after common.sh.

# Takes the Debian mirrors from this machine's apt sources, for the archive and for security updates.
find_mirrors() {
  local release targets
  command -v apt-get >/dev/null || die "this needs Debian's packages, and this system has no apt-get"
  # shellcheck source=/dev/null
  release=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
  # shellcheck disable=SC2016  # apt-get replaces these
  targets=$(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' 'Created-By: Packages')
  archive=$(awk -v release="$release" '$1 == release { print $2; exit }' <<<"$targets")
  security=$(awk -v release="$release-security" '$1 == release { print $2; exit }' <<<"$targets")
  [[ -n $archive && -n $security ]] || die "no Debian mirror for '$release' in this machine's apt sources; if there is one, run apt-get update first"
}

sources() { # RELEASE ARCHITECTURE
  local options
  options="[arch=$2 signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]"
  echo "deb $options $archive $1 main"
  case $1 in
    testing) echo "deb $options $archive experimental main" ;;
    bookworm) echo "deb $options $archive $1-backports main" ;;&
    *) echo "deb $options $security $1-security main" ;;
  esac
}

# Prepares a separate apt configuration for a Debian release. In it, no package counts as installed, so apt downloads
# everything that a package needs. Exceptions are some packages that only a system service needs.
prepare_apt() { # DIRECTORY RELEASE [ARCHITECTURE]; then use APT_CONFIG=DIRECTORY/apt.conf
  local place=$1 architecture=${3:-$(dpkg --print-architecture)} package
  [[ ! -e $place/ready ]] || return 0
  mkdir -p "$place"/{none,lists/partial,archives/partial}
  find_mirrors
  sources "$2" "$architecture" >"$place/sources.list"
  for package in adduser init-system-helpers lsb-base systemd; do
    printf 'Package: %s\nStatus: install ok installed\nVersion: 99999\nArchitecture: all\n' "$package"
    printf 'Maintainer: nobody\nDescription: not needed\n\n'
  done >"$place/status"
  {
    apt-config dump | grep -E '^Acquire::' | grep -vE '^Acquire::(IndexTargets|Languages)' # mainly for its proxy settings
    printf 'Dir::Etc::%s "/dev/null";\n' main sourceparts preferences
    printf 'Dir::Etc::%s "%s";\n' parts "$place/none" preferencesparts "$place/none" sourcelist "$place/sources.list"
    printf 'Dir::State::%s "%s";\n' lists "$place/lists" status "$place/status" extended_states "$place/extended"
    printf 'Dir::Cache::%s "%s";\n' archives "$place/archives" pkgcache "" srcpkgcache ""
    printf 'APT::%s "%s";\n' Architecture "$architecture" Architectures "$architecture"
    printf 'Acquire::Languages "none";\nAcquire::Retries "3";\n'
    ((EUID != 0)) || printf 'APT::Sandbox::User "root";\n'
  } >"$place/apt.conf"
  APT_CONFIG=$place/apt.conf apt-get -q -o APT::Update::Error-Mode=any update || return 1
  touch "$place/ready"
}

# shellcheck shell=bash
# Installs Debian packages without harming what the machine has: it removes no package, and starts, stops or disables no
# existing service. To be sourced after common.sh.

# apt must not remove unused packages either, even if it is configured to.
apt_install=(apt-get install -q -y --no-install-recommends -o APT::Get::AutomaticRemove=false)
policy=/usr/sbin/policy-rc.d
services=(redis-server postgresql pgbouncer prometheus nginx etcd docker.service docker.socket containerd)
as_root=()
((EUID == 0)) || as_root=(sudo)

has_program() { PATH=$PATH:/usr/sbin command -v "$1" >/dev/null; }
installed_packages() { dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p'; }

# True if the machine has what a package provides from elsewhere, such as a vendor's package or a build from source.
has_substitute() { # PACKAGE
  case $1 in
    cmake | pkg-config | git | nginx | npm) has_program "$1" ;;
    ninja-build) has_program ninja ;;
    nodejs) has_program node ;;
    redis-server) has_program redis-server && has_program redis-cli ;;
    docker.io) has_program dockerd || timeout 10 docker info &>/dev/null ;;
    docker-compose) has_program docker-compose || docker compose version &>/dev/null ;;
    postgresql) compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null ;;
    *) return 1 ;;
  esac
}

missing_packages() { # PACKAGE...
  local package
  for package in $(printf '%s\n' "$@" | awk '!seen[$0]++' | grep -vxFf <(installed_packages)); do
    has_substitute "$package" || say "$package"
  done
}

# Simulates an installation, and prints the harm that it would do, if any. Fails if apt finds no way to install the packages.
harm_of_installing() { # PACKAGE...
  local plan removed mysql
  plan=$(LC_ALL=C "${apt_install[@]}" --simulate "$@" 2>&1) || return 1
  removed=$(awk '$1 == "Remv" || $1 == "Purg" { print $2 }' <<<"$plan" | paste -sd ' ')
  if [[ -n $removed ]]; then
    say "it would remove $removed"
  elif grep -q '^Inst mariadb-common (' <<<"$plan"; then # that package points /etc/mysql/my.cnf to MariaDB's configuration
    mysql=$(installed_packages | awk '/^(mysql|percona)-(.*-)?server/ && !found++')
    [[ -z $mysql ]] || say "it would replace the configuration of $mysql"
  fi
}

# Adds each package to `harmless`, or gives it a `reason_against`. A simulation takes a second, so this bisects.
harmless=()
declare -A reason_against=()
sort_out() { # PACKAGE...
  local reason half=$(($# / 2))
  reason=$(harm_of_installing "${harmless[@]}" "$@") || reason='apt has no version that fits this system'
  if [[ -z $reason ]]; then
    harmless+=("$@")
  elif (($# == 1)); then
    # shellcheck disable=SC2034  # for those who source this
    reason_against[$1]=$reason
  else
    sort_out "${@:1:half}"
    sort_out "${@:half+1}"
  fi
}

# Debian starts the services of new packages, some on default ports, and restarts those of upgraded dependencies. This
# policy forbids both, but only to our own apt. A policy that the system already has stays unchanged.
forbid_service_actions() {
  [[ ! -e $policy && ! -L $policy ]] || return 0
  trap '"${as_root[@]}" rm -f "$policy"' EXIT
  trap 'exit 130' INT TERM
  # shellcheck disable=SC2016  # the policy expands it
  printf '#!/bin/sh\n[ -z "$REDLOCK_SETUP" ] || exit 101\n' | "${as_root[@]}" tee "$policy" >/dev/null
  "${as_root[@]}" chmod 755 "$policy"
}

# Prints those of `services` that the machine has. This works while systemd is not running, too.
existing_services() {
  local service state
  for service in "${services[@]}"; do
    state=$(systemctl is-enabled "$service" 2>/dev/null) || true
    [[ -z $state || $state == not-found ]] || say "$service"
  done
}

# The services of the new packages stay disabled. Ubuntu's needrestart would restart every user of an upgraded library.
install_packages() { # PACKAGE...
  local before service status=0
  before=$(existing_services)
  "${as_root[@]}" env LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 REDLOCK_SETUP=1 \
    "${apt_install[@]}" --no-remove "$@" || status=$?
  for service in $(existing_services); do
    ! grep -qxF "$service" <<<"$before" || continue
    "${as_root[@]}" systemctl disable --quiet "$service" || true
    "${as_root[@]}" systemctl stop "$service" || true # in case the system's own policy has let it start
  done
  return "$status"
}

# shellcheck shell=bash
# Finds tools that Debian does not have. To be sourced after common.sh.

# Puts PROGRAM on PATH. If it is not installed, micromamba fetches PACKAGE from conda-forge into build/tools. Returns 77
# if micromamba is missing too.
find_tool() { # PROGRAM PACKAGE
  # shellcheck disable=SC2154  # common.sh sets root
  local place=$root/build/tools/$2
  ! command -v "$1" >/dev/null || return 0
  if [[ ! -x $place/bin/$1 ]]; then
    command -v micromamba >/dev/null || return 77
    micromamba create --yes --quiet --prefix "$place" --override-channels --channel conda-forge "$2" >&2 || return 1
  fi
  PATH=$PATH:$place/bin
}

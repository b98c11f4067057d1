#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Refuses to build without GCC 16 and Node.js 26, or later ones.
set -eu
# need NAME LEAST PROGRAM FLAG
need() {
  found=$("$3" "$4" 2>/dev/null | sed 's/^v//; s/\..*//')
  [ "${found:-0}" -lt "$2" ] || return 0
  there="there is no $3 in PATH"
  [ -z "$found" ] || there="$(command -v "$3") is version $found"
  echo "The build needs $1 $2, but $there; with micromamba installed, this fetches it: make tools" >&2
  exit 1
}
need GCC 16 g++ -dumpversion
need Node.js 26 node --version

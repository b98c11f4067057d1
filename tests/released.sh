#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/released.sh COMMIT PROGRAM: builds the program of a release from the git history, for the tests of upgrades.
# It is built once for each user and kept in their cache. Without that commit there is no PROGRAM, and those tests skip.
set -eu
commit=$1
program=$2
kept=${XDG_CACHE_HOME:-$HOME/.cache}/nomad-cpp/$commit-$(uname -m)
if ! "$kept" version >/dev/null 2>&1; then
  git cat-file -e "$commit^{commit}" 2>/dev/null || exit 0
  echo "building release $commit for the tests of upgrades"
  source=$(mktemp -d)
  trap 'rm -rf "$source"' EXIT
  git archive "$commit" | tar -x -C "$source"
  env -u MAKEFLAGS -u MAKELEVEL -u VARIANT make -C "$source" SAN= DEBUG= build/nomad >/dev/null
  mkdir -p "$(dirname "$kept")"
  cp "$source/build/nomad" "$kept.$$"
  mv "$kept.$$" "$kept"
fi
cp "$kept" "$program"

#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/released.sh COMMIT[-optimized] PROGRAM: builds the program of the last release from the git history. The tests
# of upgrades take it without optimization, and the benchmarks with. It is built once for each user and kept in their
# cache. Without that commit there is no PROGRAM, and those tests skip.
set -eu
commit=${1%-optimized}
program=$2
kept=${XDG_CACHE_HOME:-$HOME/.cache}/nomad-cpp/$1-$(uname -m)
if ! "$kept" version >/dev/null 2>&1; then
  git cat-file -e "$commit^{commit}" 2>/dev/null || exit 0
  echo "building release $1, once"
  tests/deps.sh clang-22 lld-22 libfmt-dev libspdlog-dev libabsl-dev
  source=$(mktemp -d)
  trap 'rm -rf "$source"' EXIT
  git archive "$commit" | tar -x -C "$source"
  if [ "$commit" != "$1" ]; then
    set -- build/nomad
  else
    set -- build/quick/nomad VARIANT=quick
  fi
  # DEPS: the packages are there, and that release's script would enable their services.
  # CCACHE_BASEDIR: so that the compiler cache serves the next build, which is in another folder.
  env -u MAKEFLAGS -u MAKELEVEL -u VARIANT CCACHE_BASEDIR="$source" \
    make -C "$source" --no-print-directory SAN= DEBUG= DEPS= "$@"
  mkdir -p "$(dirname "$kept")"
  strip -o "$kept.$$" "$source/$1"
  mv "$kept.$$" "$kept"
fi
cp "$kept" "$program"

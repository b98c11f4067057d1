#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/lint/cached.sh KEY SOURCE COMMAND...: runs COMMAND, which checks SOURCE, unless it has passed before with
# the same KEY, the same flags and the same contents of SOURCE and of every project file that it includes.
set -eu
key=$1
source=$2
shift 2
cache=${XDG_CACHE_HOME:-$HOME/.cache}/nomad-cpp/lint
# Without system headers (-nostdinc -MG) this takes a few milliseconds. The first two words are "x: SOURCE".
included=$(g++ -xc++ -std=c++23 -w -I. -nostdinc -MM -MG -MT x "$source" | tr -s ' \\\n' '\n' | tail -n +3 |
  grep -E '^(core|store|net|agent|cli|tests)/' || true)
# shellcheck disable=SC2086  # no file here has a space in its name
digest=$({ echo "$key"; cat compile_flags.txt "$source" $included; } | sha256sum | cut -c1-40)
[ ! -e "$cache/$digest" ] || exit 0
"$@"
mkdir -p "$cache"
touch "$cache/$digest"

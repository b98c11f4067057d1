#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/shards.sh SHARDS PROGRAM [PATTERN]: runs the test cases of a Catch2 program in so many processes side by side.
# Ends with "N passed, N failed".
set -eu
shards=$1
program=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Commas, brackets, quotes and tildes in a name would be read as patterns.
list=--list-test-names-only
[ ! -e /usr/lib/libCatch2.a ] || list="--list-tests --verbosity quiet"
# shellcheck disable=SC2086  # a list
"$program" $list "$@" | grep -vE '^[0-9]+ passed' | sed 's/[][,"~\\]/\\&/g' |
  awk -v work="$work" -v shards="$shards" 'NF { print > (work "/names." NR % shards) }'
started=0
for names in "$work"/names.*; do
  "$program" --input-file "$names" >"$names.out" 2>&1 &
  started=$((started + 1))
done
wait
grep -ahv '^Filters: ' "$work"/*.out
! grep -aq '^No test cases matched' "$work"/*.out || started=-1
grep -ahE '^[0-9]+ passed, [0-9]+ failed$' "$work"/*.out | awk -v expected=$started '
  { passed += $1; failed += $3 } END { if (NR != expected) ++failed; print passed " passed, " failed " failed"; exit failed != 0 }'

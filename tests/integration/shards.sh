#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Runs the integration tests given as a program in three processes side by side: most of their time is spent waiting.
# Usage: tests/integration/shards.sh PROGRAM [PATTERN]; ends with "N passed, N failed".
set -eu
program=$1
shift
shards=3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Commas and brackets in a name would be read as patterns.
list=--list-test-names-only
[ ! -e /usr/lib/libCatch2.a ] || list="--list-tests --verbosity quiet"
"$program" $list "$@" | grep -vE '^[0-9]+ passed' | sed 's/[][,\\]/\\&/g' |
  awk -v work="$work" -v shards=$shards 'NF { print > (work "/names." NR % shards) }'
started=0
for names in "$work"/names.*; do
  "$program" --input-file "$names" >"$names.out" 2>&1 &
  started=$((started + 1))
done
wait
cat "$work"/*.out
grep -ahE '^[0-9]+ passed, [0-9]+ failed$' "$work"/*.out | awk -v expected=$started '
  { passed += $1; failed += $3 } END { if (NR != expected) ++failed; print passed " passed, " failed " failed"; exit failed != 0 }'

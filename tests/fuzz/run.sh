#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# tests/fuzz/run.sh PROGRAM SECONDS [TARGET...]: looks for input that ends the program, so many seconds for each target
# (default: all), as many at once as there are processors. The seed is fixed; what was found to reach new code stays in
# build/fuzz, where the next run continues. Ends with "N passed, N failed".
program=$1
seconds=$2
shift 2
[ $# != 0 ] || set -- $("$program")
export program seconds
# Short stack traces make allocations cheaper.
export ASAN_OPTIONS="${ASAN_OPTIONS:-malloc_context_size=8}"

printf '%s\n' "$@" | xargs -P "$(nproc)" -I TARGET sh -c '
  folder=build/fuzz/TARGET
  mkdir -p "$folder/corpus"
  rm -f "$folder"/found-* "$folder/passed"
  timeout 600 "$program" TARGET --examples "$folder/corpus" >"$folder/log" 2>&1 &&
    "$program" TARGET "$folder/corpus" -seed=1 -max_total_time="$seconds" -max_len=16384 -timeout=30 -rss_limit_mb=4096 \
      -artifact_prefix="$folder/found-" >>"$folder/log" 2>&1 && touch "$folder/passed"'

passed=0
failed=0
for target; do
  folder=build/fuzz/$target
  if [ -e "$folder/passed" ]; then
    passed=$((passed + 1))
    echo "$target: $(grep -a '^Done' "$folder/log")"
    continue
  fi
  failed=$((failed + 1))
  tail -n 40 "$folder/log"
  for input in "$folder"/found-*; do
    [ ! -e "$input" ] || echo "$target failed; replay with: $program $target $input"
  done
done
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]

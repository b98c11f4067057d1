#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# bench: prints the table and what changed against the saved baseline; bench-save: makes it the baseline;
# bench-compare: the scenarios that need only the HTTP API, in turn with this agent and the one named by PEER;
# bench-quick and bench-released: five rows and the counts of instructions, or a million allocations, in turn with the last release.
set -eu
mode=$1
baseline=build/bench.medians
table=build/bench.table
runner=
ours=${NOMAD_BIN:-$PWD/build/nomad}
if [ "$mode" = bench-compare ] && [ ! -x "${PEER:-}" ]; then
  echo "PEER=/path/to/agent must name the program to compare with" >&2
  exit 1
fi
echo "$(uname -srm), $(nproc) processors, load $(cut -d' ' -f1-3 /proc/loadavg)"
# beside PROGRAM SCENARIO...
beside() {
  echo "rounds: ${BENCH_ROUNDS:-3}, of which the medians count; this: $ours, other: $1"
  NOMAD_BIN=$ours $runner build/release/nomad-load --beside "$@"
}
case $mode in
bench-compare)
  beside "$PEER" portable first-list plain start idle objects tasks
  exit
  ;;
bench-released)
  beside "$NOMAD_RELEASED_BIN" place-1m place-ended
  exit
  ;;
bench-quick)
  tests/deps.sh valgrind
  # `timeout` signals its whole process group, and so the agents too. check_all.py shows the file again.
  runner="timeout 280"
  export BENCH_ROUNDS="${BENCH_ROUNDS:-1}" # three take longer than that
  mkdir -p build
  { beside "$NOMAD_RELEASED_BIN" quick counts 2>&1 || echo "the comparison with the last release did not finish"; } |
    tee build/bench-quick.txt
  exit
  ;;
esac
echo "median [lowest, highest] of ${BENCH_ROUNDS:-3} rounds"
rm -f "$table"
BENCH_TABLE=$table NOMAD_BIN=$ours build/release/nomad-load || echo "a round has failed"
BENCH_TABLE=$table build/release/bench --benchmark-samples 30
NOMAD_BIN=$ours python3 -B tests/bench/containers.py
NOMAD_BIN=$ours python3 -B tests/bench/compose_up.py
NOMAD_BIN=$ours python3 -B tests/bench/usage.py
NOMAD_BIN=$ours python3 -B tests/bench/volume_move.py
NOMAD_BIN=$ours python3 -B tests/bench/volume_standby.py
NOMAD_BIN=$ours python3 -B tests/bench/network.py
NOMAD_BIN=$ours python3 -B tests/bench/ingress.py
NOMAD_BIN=$ours python3 -B tests/bench/releases.py
NOMAD_BIN=$ours python3 -B tests/bench/git_push.py
if [ "$mode" = bench-save ]; then
  cp "$table" "$baseline"
  echo "saved as the baseline"
elif [ -f "$baseline" ]; then
  awk -f tests/bench/changes.awk "$baseline" "$table"
fi

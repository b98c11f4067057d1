#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# bench: prints the table and what changed against the saved baseline; bench-save: makes it the baseline;
# bench-compare: the scenarios that need only the HTTP API, with this agent and with the one named by PEER.
set -eu
mode=$1
baseline=build/bench.medians
table=build/bench.table
ours=${NOMAD_BIN:-$PWD/build/nomad}
if [ "$mode" = bench-compare ] && [ ! -x "${PEER:-}" ]; then
  echo "PEER=/path/to/agent must name the program to compare with" >&2
  exit 1
fi
echo "$(uname -srm), $(nproc) processors, load $(cut -d' ' -f1-3 /proc/loadavg)"
echo "median [lowest, highest] of ${BENCH_ROUNDS:-3} rounds"
if [ "$mode" = bench-compare ]; then
  for agent in "$ours" "$PEER"; do
    echo "--- $agent"
    NOMAD_BIN=$agent build/release/nomad-load start idle register objects tasks
  done
  exit
fi
rm -f "$table"
BENCH_TABLE=$table NOMAD_BIN=$ours build/release/nomad-load
BENCH_TABLE=$table build/release/bench --benchmark-samples 30
NOMAD_BIN=$ours python3 -B tests/bench/containers.py
NOMAD_BIN=$ours python3 -B tests/bench/usage.py
NOMAD_BIN=$ours python3 -B tests/bench/volume_move.py
NOMAD_BIN=$ours python3 -B tests/bench/network.py
if [ "$mode" = bench-save ]; then
  cp "$table" "$baseline"
  echo "saved as the baseline"
elif [ -f "$baseline" ]; then
  awk -f tests/bench/changes.awk "$baseline" "$table"
fi

# SPDX-License-Identifier: MPL-2.0
# shellcheck shell=sh
# Sourced by run.sh and seeds.sh: runs the simulator that the header of a patch asks for.
jobs=${JOBS:-$(nproc)}

# read_header PATCH: sets subject (empty for servers), servers, members and first_seed.
read_header() {
  servers=$(sed -n 's/^Servers: //p' "$1")
  # shellcheck disable=SC2034  # for the callers
  first_seed=$(sed -n 's/^Seed: //p' "$1")
  members=$(sed -n 's/^Members: //p' "$1")
  subject=${members:+gossip}
  ! grep -q '^Clients: ' "$1" || subject=client
  ! grep -q '^Cluster: ' "$1" || subject=cluster
}

# simulate PROGRAM FIRST_SEED SEEDS
simulate() {
  "$1" ${subject:+--$subject} --servers "${servers:-${members:-0}}" --from "$2" --seeds "$3" --jobs "$jobs" --failures 1 --shrink 0
}

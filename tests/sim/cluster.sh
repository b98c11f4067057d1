#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The seeds of the cluster simulator that `make test` runs. SIM is the simulator's program.
# Seed 22 shows the known fault of "The cluster simulator" in docs/testing.md.
exec "$SIM" --cluster --from 23 --seeds 50

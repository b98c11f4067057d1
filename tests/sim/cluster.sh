#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The seeds of the cluster simulator that `make test` runs. SIM is the simulator's program.
exec "$SIM" --cluster --seeds 50

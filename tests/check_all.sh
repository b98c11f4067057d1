#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Every check of the project: those of CI, which include the tests with real Vault, Consul, Docker and PostgreSQL,
# and the slow ones. Ends with "N passed, N failed".
cd "$(dirname "$0")/.." || exit 1
. tests/steps.sh
# Each step is a make of its own.
unset MAKEFLAGS MAKELEVEL
export REQUIRE_PROGRAMS=1

counted .ci/run
counted make test-real
counted make guest-test
counted make dist-test
counted make ARCH=arm64 unit
counted make sim SIM_SEEDS=200 SIM_FROM=201 # `make test` has run the first 200
counted make sim-gossip SIM_SEEDS=100
counted make sim-client SIM_SEEDS=5000
counted make standalone
counted make SAN=address,undefined unit
counted make SAN=address,undefined fuzz FUZZ_SECONDS=5
counted make mutants
summary

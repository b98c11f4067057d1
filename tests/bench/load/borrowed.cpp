// SPDX-License-Identifier: MPL-2.0
// The parts of tests/integration that only workloads.cpp needs.
#include "tests/integration/container_engine.cpp"
#include "tests/integration/other_process.cpp"
#include "tests/integration/sockets.cpp"
#include "tests/integration/work.cpp"

# SPDX-License-Identifier: MPL-2.0
# `make help` lists the targets; docs/internals/contributing.md describes the edit loop.

define HELP
Build
  make                       build/nomad, optimized
  make debug                 build/debug/nomad, fast to compile, for a debugger
  make dev                   run a server and a client in one process
  make demo                  run a Compose file and a job on such an agent; these
                             two build build/quick/nomad, without optimization
  make install               into PREFIX, SYSCONFDIR and DESTDIR
  make dist                  build/dist: one file, .deb and image, for x86-64 and ARM64
  make deb                   the same for this processor, untrained; VERSION names them
  make trained               build/trained/nomad-static, optimized with a new profile,
                             or with PROFILE=file; `make dist` does that too
  make deps                  install the packages that building needs
  make tools                 fetch GCC 16 and Node.js 26, which each build needs
  make format                format all sources
  make clean

Test
  make test                  unit tests, a few simulations, the main paths end to end
  make test FEATURE=volumes  one feature's tests, simulators and scenarios
  make test-kernel           simulations and scenarios, linked without any feature
  make test-all              the optimized program: all end-to-end tests, more seeds
  make unit ONLY=core/raft   unit tests of one folder, or of all
  make integration ONLY=jobs integration tests of one folder, or of all
  make scenarios ONLY=calm   end-to-end tests in namespaces: one, or all
  make stress ONLY=calm      one of them five times, with pauses of its agents
  make sim SEED=4711         replay one history; SIM_SEEDS=n: run n of them
  make sim-gossip            the same for gossip
  make sim-client            the same for one client
  make sim-cluster           the same for servers, clients and their data
  make lint                  layering, format, clang-tidy, script linters
  make types                 the types of the new scripts of the web pages
  make check-all             the steps that are due, or ONLY=step: all of the
                             above, also on a fresh Debian 12 and 13, and:
  make test-real ONLY=vault    beside HashiCorp Nomad and other real programs
  make soak SEED=7 MINUTES=60  real applications under commands and faults
  make guest-test              the package in a virtual machine
  make dist-test               `make dist` in bare Debian 12 and 13, and on ARM64
  make install-test            the package and a clone, installed on a fresh Debian
  make mutants MUTANT=vote     deliberate bugs that the simulators must find
  make fuzz FUZZ=job-file      input that a parser fails on
  make standalone              each file compiles by itself
  make bench                 performance figures; bench-save, bench-compare
  make bench-quick           five of them beside the last release, in five
                             minutes; bench-released: a million allocations

Options
  VARIANT=release            or quick, the default of `dev`, `demo` and `test`,
                             or debug, that of `unit` and `integration`
  SAN=address,undefined      with these sanitizers
  NAME='a job*'              only tests with such a name
  ARCH=arm64                 cross-compile; `make unit` then runs in QEMU
  V=1                        print the commands
endef

MAKEFLAGS += --no-builtin-rules
.DEFAULT_GOAL := all

# All processors, as far as the memory reaches: a compiler takes up to 2 GB.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell awk -v all=$$(nproc) '/MemTotal/ { \
  fit = int($$2 / 1900000); print fit < 1 ? 1 : fit < all ? fit : all \
}' /proc/meminfo)
endif

include .make/flags.mk
include .make/objects.mk
include .make/product.mk
include .make/dist.mk
include tests/tests.mk

help:
	@: $(info $(HELP))
# Runs before each build; it takes a moment when nothing is missing.
deps:
	@.make/check_tools.sh
	@tests/deps.sh $(COMPILER_PACKAGES)
	@.make/check_libraries.sh g++ $(CHECKED_LIBS) $(CATCH_LIB)
tools:
	@.make/fetch_tools.sh '$(TOOLS)'
format:
	@find $(PARTS) tests -regex '.*\.\(cpp\|h\|js\|mjs\)' | xargs clang-format -i
clean:
	rm -rf build
FORCE:
.PHONY: help deps tools format clean FORCE

# SPDX-License-Identifier: MPL-2.0
# The test programs, and the targets that run them.

# Debian 12 has Catch2 as a header, later releases as a library.
CATCH_LIB := $(if $(DEBIAN_12),,-lCatch2)
link = $(Q)$(CXX) $(LDFLAGS) $^ $(1) $(CATCH_LIB) -o $@
SUPPORT := $(call objects,tests/support)
export NAME
# Sanitizers make frames several times larger, and tests nest input to its limit.
STACK := $(if $(SAN),ulimit -s 65536 &&)

# Catch2's main is the same in all variants of a compiler: sanitized it would take minutes.
CATCH := build/catch-$(COMPILER)/main.o
$(CATCH): tests/main.cpp tests/support/skip.h | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CCACHE) $(COMPILER) $(WITH_GCC) -std=c++23 -O0 -I. -idirafter tests/catch3 -c $< -o $@

# ---- unit tests ----
# Each part links only what it may use, so the linker too proves `core` pure.

UNIT_PARTS := $(PARTS) support
USES_core := core
USES_support := core
USES_store := store core
USES_net := net core
USES_agent := agent net store core
USES_cli := cli agent net store core

# $(call unit_program,folder below tests/unit,its part)
unit_name = $(OUT)/test-$(subst /,-,$(1))
define unit_program
$(call unit_name,$(1)): $(CATCH) $(call objects,tests/unit/$(1)) $(SUPPORT) \
  $(call libs,$(USES_$(2)))
	$$(call link,$$($(if $(filter core support,$(2)),CORE_LIBS,LIBS)))
endef
FEATURE_UNITS := $(if $(FEATURE),$(patsubst tests/unit/%,%, \
  $(wildcard tests/unit/*/features/$(FEATURE))))
$(foreach folder,$(sort $(UNIT_PARTS) $(ONLY) $(FEATURE_UNITS)),$(eval \
  $(call unit_program,$(folder),$(firstword $(subst /, ,$(folder))))))
UNIT_TESTS := $(foreach part,$(UNIT_PARTS),$(call unit_name,$(part)))

CHOSEN_UNIT_TESTS := $(if $(ONLY),$(call unit_name,$(ONLY)),$(UNIT_TESTS))
# tests/run.sh skips the agent's under an emulator, so they are not built for one.
unit: $(filter-out $(if $(CROSS),$(OUT)/test-agent%),$(CHOSEN_UNIT_TESTS))
	@$(if $(CROSS),tests/deps.sh qemu-user)
	@$(STACK) tests/run.sh $(CHOSEN_UNIT_TESTS)

$(OUT)/transcripts: $(call objects,tests/transcripts) $(SUPPORT) \
  $(call libs,core)
	$(call link,$(LIBS))

# ---- simulators ----

# The simulator recovers and repairs a server with the agent's own code.
SIM_AGENT := $(patsubst %,$(OUT)/agent/server/%.o,repair/recovery \
  repair/repair cluster/departed cluster/server_tags)
SIM_OBJECTS := $(SIM_AGENT) $(call objects,tests/sim) $(SUPPORT) \
  $(call libs,net store core)
# Its objects and pages come and go all the time: faster with mimalloc.
MIMALLOC = $(if $(SAN),,$(shell ls /usr/lib/*/libmimalloc.so.2 2>/dev/null))
$(OUT)/sim: $(SIM_OBJECTS)
	$(call link,$(MIMALLOC) $(LIBS))

# SERVERS=3: so many, instead of as many as each seed draws.
SERVERS ?= 0
SIM_SEEDS ?= 200
SIM_FROM ?= 1
SEED_FLAGS := $(if $(SEED),--seed $(SEED),--seeds $(SIM_SEEDS) --from $(SIM_FROM))
sim: $(OUT)/sim
	$< --servers $(SERVERS) $(SEED_FLAGS)
sim-gossip: $(OUT)/sim
	$< --gossip --servers $(SERVERS) $(SEED_FLAGS)
sim-client: $(OUT)/sim
	$< --client $(SEED_FLAGS)
sim-cluster: $(OUT)/sim
	$< --cluster --servers $(SERVERS) $(SEED_FLAGS)
mutants: $(OUT)/sim
	@COMPILE='$(call compiler,core/group-mutable.o) $(MUTANT_OPT)' \
	  LINK='$(CXX) $(filter-out %--icf=safe,$(LDFLAGS))' \
	  OBJECTS='$(SIM_OBJECTS)' LIBS='$(MIMALLOC) $(LIBS)' OUT='$(OUT)' \
	  MUTANT='$(MUTANT)' tests/mutants/run.sh

# ---- tests of the real program ----

HARNESS := tests/integration/harness tests/integration/stand_ins
# $(call integration_program,folder below tests/integration or nothing)
integration_name = $(OUT)/integration$(if $(1),-$(subst /,-,$(1)))
define integration_program
$(call integration_name,$(1)): $(CATCH) \
  $(call objects,$(HARNESS) tests/integration$(if $(1),/$(1))) \
  $(SUPPORT) $(call libs,net core)
	$$(call link,$$(LIBS))
endef
$(eval $(call integration_program,))
$(foreach folder,$(sort jobs $(ONLY)),$(eval $(call integration_program,$(folder))))

# The tests upgrade from the last release, 0.6.
RELEASED := build/nomad-5098d0cc7
$(RELEASED) $(RELEASED)-optimized: | deps
	@tests/released.sh $(@:build/nomad-%=%) $@
released: $(RELEASED)
released-optimized: $(RELEASED)-optimized

# The release after this one, to which the tests of `cluster upgrade` go.
NEXT := $(OUT)/nomad-next
$(NEXT): $(call objects,tests/next_release) $(PROGRAM_PARTS)
	$(Q)$(CXX) $(LDFLAGS) -s $^ $(LIBS) -o $@
next-release: $(NEXT)

WITH_PROGRAM := NOMAD_BIN='$(CURDIR)/$(PROGRAM)' \
  NOMAD_NEXT_BIN='$(CURDIR)/$(NEXT)' \
  NOMAD_RELEASED_BIN='$(CURDIR)/$(RELEASED)'
PACE := $(if $(SAN),PATIENCE=3 JOBS=$$(nproc))
test-deps: | deps
	@tests/deps.sh --tests
integration: $(call integration_name,$(ONLY)) $(PROGRAM) | released test-deps
	@$(WITH_PROGRAM) $(PACE) tests/run.sh $<

# ---- the two suites ----

# $(call seeds,servers,clusters,clients,gossip): so many of each simulator.
seeds = '$(OUT)/sim --seeds $(1)' '$(OUT)/sim --cluster --seeds $(2)' \
  '$(OUT)/sim --client --seeds $(3)' '$(OUT)/sim --gossip --seeds $(4)'
SURFACE := tests/surface/api.py tests/surface/commands.py
# They need no engine, no other server and no earlier release.
MAIN_SCENARIOS := compose-data five-hosts volume-move volume-backups

# $(call queue,integration program,scenarios or nothing for all,other programs)
queue = 'tests/end_to_end/main.py --costs $(OUT)/costs.txt --cases $(1) \
  --scenarios $(2) --programs $(strip $(3))'

TEST_PROGRAMS := $(UNIT_TESTS) $(OUT)/transcripts
COMPUTING := $(OUT)/test-core $(OUT)/test-store $(OUT)/transcripts
test-programs: program $(TEST_PROGRAMS) $(call integration_name,jobs) $(OUT)/sim
ifeq ($(FEATURE),)
test: test-programs | $(filter demo,$(MAKECMDGOALS))
	@$(WITH_PROGRAM) tests/run.sh $(COMPUTING) $(call seeds,3,4,10,3) --beside \
	  $(filter-out $(COMPUTING),$(TEST_PROGRAMS)) \
	  $(call queue,$(call integration_name,jobs),$(MAIN_SCENARIOS),$(SURFACE)) \
	  tests/selftest.py
endif

# The integration tests only drive the program, so they need no optimization.
INTEGRATION := build/quick/integration
test-all-programs: | $(filter demo test,$(MAKECMDGOALS))
	@$(MAKE) --no-print-directory SAN= VARIANT=quick $(INTEGRATION)
	@$(MAKE) --no-print-directory program simulator next-release
	@$(MAKE) --no-print-directory released
test-all: test-all-programs
	@$(MAKE) --no-print-directory run-test-all
simulator: $(OUT)/sim
# The mutants' seeds use one processor, so they go first, while the queue fills the others.
run-test-all: | test-deps
	@$(WITH_PROGRAM) tests/run.sh 'tests/mutants/seeds.sh $(OUT)/sim' \
	  $(call seeds,200,50,500,10) --beside \
	  $(call queue,$(INTEGRATION),,$(SURFACE) tests/surface/released.py \
	    tests/surface/terminal.py tests/install.sh tests/web/pages.sh)

# ---- one feature ----

FEATURES := $(sort $(notdir $(patsubst %/,%,$(dir $(wildcard $(PARTS:%=%/features/*/*))))))
ifneq ($(FEATURE),)
ifneq ($(words $(FEATURE))$(filter $(FEATURES),$(FEATURE)),1$(FEATURE))
$(error No feature is named "$(FEATURE)"; choose one of: $(FEATURES))
endif
# The features that each simulator drives.
IN_SERVER_SIM := alerts compose git machines maintenance
IN_CLIENT_SIM := ingress
IN_CLUSTER_SIM := images ingress machines network volumes
FEATURE_SEEDS := $(strip \
  $(if $(filter $(FEATURE),$(IN_SERVER_SIM)),'$(OUT)/sim --seeds 10') \
  $(if $(filter $(FEATURE),$(IN_CLIENT_SIM)),'$(OUT)/sim --client --seeds 10') \
  $(if $(filter $(FEATURE),$(IN_CLUSTER_SIM)),'$(OUT)/sim --cluster --seeds 10'))
FEATURE_TESTS := $(foreach folder,$(FEATURE_UNITS),$(call unit_name,$(folder)))
# The integration cases that have the feature's name as a tag.
FEATURE_CASES := $(if $(shell grep -rlF '[$(FEATURE)]' tests/integration),$(call integration_name,))
test: $(PROGRAM) $(NEXT) $(FEATURE_TESTS) $(FEATURE_CASES) $(if $(FEATURE_SEEDS),$(OUT)/sim) | released
	@$(STACK) $(WITH_PROGRAM) $(PACE) tests/run.sh $(FEATURE_TESTS) $(FEATURE_SEEDS) \
	  $(FEATURE_CASES:%='env NAME=[$(FEATURE)] tests/end_to_end/main.py --cases %') \
	  'tests/end_to_end/main.py --scenarios features/$(FEATURE)/'
endif

# ---- the kernel alone ----
# The objects of the other programs, without those of features and with empty
# lists. They are not in archives, so every reference to a feature fails to link.

kernel_of = $(filter-out $(PARTS:%=$(OUT)/%/features/%) $(OUT)/tests/sim/features/% \
  $(OUT)/tests/sim/fleet/%,$(1)) $(OUT)/tests/kernel/no_features.o
$(OUT)/kernel-nomad: $(call kernel_of,$(call objects,$(PARTS))) $(OUT)/cli/main.o \
  $(OTHER_OBJECTS)
	$(Q)$(CXX) $(LDFLAGS) -Wl,--no-gc-sections $^ $(LIBS) -o $@
$(OUT)/kernel-sim: $(call kernel_of,$(call objects,core store net tests/sim)) \
  $(OUT)/tests/kernel/no_sim_features.o $(SIM_AGENT) $(SUPPORT) $(LLHTTP)
	$(call link,-Wl$(comma)--no-gc-sections $(MIMALLOC) $(LIBS))
kernel-programs: $(OUT)/kernel-nomad $(OUT)/kernel-sim

KERNEL_SCENARIOS := plain-join-leave plain-lost-node plain-garbage past-answers \
  dead-job-stays-dead
test-kernel: kernel-programs | $(filter demo test,$(MAKECMDGOALS))
	@NOMAD_BIN='$(CURDIR)/$(OUT)/kernel-nomad' $(PACE) tests/run.sh \
	  '$(OUT)/kernel-sim --seeds 3' '$(OUT)/kernel-sim --gossip --seeds 3' --beside \
	  'tests/end_to_end/main.py --scenarios $(KERNEL_SCENARIOS)'

# ---- other tests of the real program ----

scenarios: $(PROGRAM) $(NEXT) | released
	@$(WITH_PROGRAM) $(PACE) tests/scenarios/run.py $(ONLY)
SEEDS ?= 1-5
stress: $(PROGRAM) $(NEXT) | released
	@$(if $(ONLY)$(NAME),,$(error Name a scenario with ONLY, or integration cases with NAME))
	@$(if $(NAME),$(MAKE) --no-print-directory SAN= VARIANT=quick $(INTEGRATION))
	@$(WITH_PROGRAM) $(PACE) tests/end_to_end/main.py --stress $(SEEDS) \
	  $(if $(NAME),--cases $(INTEGRATION),--scenarios $(ONLY))
test-real: build/nomad
	@NOMAD_BIN=build/nomad tests/real/run.py $(ONLY)
soak: $(PROGRAM) | $(RELEASED)
	@$(WITH_PROGRAM) SEED='$(SEED)' tests/soak/run.py

guest-test: deb $(NEXT) | $(RELEASED)
	@tests/guest/run.sh $(DIST)/nomad-linux-$(ARCH) '$(ONLY)'

dist-test: dist
	@tests/dist/run.sh $(DIST)
install-test: deb
	@tests/fresh_machine.sh 12 tests/dist/installed.sh package \
	  3<"$$(ls -t $(DIST)/*_$(ARCH).deb | head -n 1)"
	@tests/fresh_machine.sh 12 tests/dist/installed.sh clone

# ---- fuzzing ----

# Seconds for each parser. Fuzzing needs the counters of sanitized code.
FUZZ_SECONDS ?= 600
$(OUT)/fuzz: $(call objects,tests/fuzz) $(SUPPORT) \
  $(call libs,agent net store core)
	$(call link,-fsanitize=fuzzer $(LIBS))
ifneq ($(SAN),)
fuzz: $(OUT)/fuzz
	@$(STACK) tests/fuzz/run.sh $< $(FUZZ_SECONDS) $(FUZZ)
else
fuzz:
	@$(MAKE) --no-print-directory SAN=address,undefined fuzz
endif

# ---- benchmarks ----

LOAD := $(call objects,tests/bench/load)
$(OUT)/bench: $(filter-out $(LOAD),$(call objects,tests/bench)) $(SUPPORT) \
  $(call libs,agent net store core)
	$(call link,$(LIBS))
# The load generator drives real agents with the harness of the integration tests.
$(OUT)/nomad-load: $(LOAD) $(patsubst %,$(OUT)/tests/integration/harness/%.o, \
  cluster container_engine gossip jobs other_process servers sockets work) \
  $(OUT)/agent/client/link/server_rounds.o $(call libs,net core)
	$(call link,$(LIBS))
bench-programs: build/nomad
	@$(MAKE) --no-print-directory SAN= VARIANT=release \
	  build/release/nomad-load build/release/bench
bench bench-save bench-compare: bench-programs
	@tests/bench/run.sh $@
bench-quick bench-released: bench-programs | $(RELEASED)-optimized
	@NOMAD_RELEASED_BIN='$(CURDIR)/$|' tests/bench/run.sh $@

# ---- checks of the sources ----

lint:
	@tests/lint/all.sh
standalone:
	@tests/lint/standalone.sh
check-all:
	@tests/check_all.py $(ONLY)

# The types of the pages' scripts (tests/web/types). Mithril's are those of Debian's version.
TYPESCRIPT := build/others/typescript
TYPE_PACKAGES := typescript@7.1.2 @types/mithril@1.1.17
TYPES_INSTALLED := $(TYPESCRIPT)/installed-$(subst /,-,$(subst $() ,-,$(TYPE_PACKAGES)))
$(TYPES_INSTALLED):
	@rm -rf $(@D) && mkdir -p $(@D)
	$(Q)npm install --prefix $(@D) --no-save --no-package-lock --ignore-scripts \
	  --no-audit --no-fund --loglevel=error $(TYPE_PACKAGES)
	@touch $@
$(OUT)/declarations: $(call objects,tests/web/types) $(call libs,core)
	$(Q)$(CXX) $(LDFLAGS) $^ $(CORE_LIBS) -o $@
$(OUT)/api.d.ts: $(OUT)/declarations
	$(Q)$< >$@.new && mv $@.new $@
types: $(OUT)/api.d.ts $(TYPES_INSTALLED)
	@node tests/web/types/check.mjs $(TYPESCRIPT)/node_modules/.bin/tsc $<

.PHONY: next-release released released-optimized test-deps bench-programs \
  kernel-programs test-kernel simulator test-all-programs test-all run-test-all \
  unit sim sim-gossip sim-client sim-cluster mutants integration test-programs test \
  scenarios stress test-real soak guest-test dist-test fuzz bench bench-save bench-compare \
  bench-quick bench-released install-test lint standalone check-all types

# SPDX-License-Identifier: MPL-2.0
# all deps dev demo test guest-test sim mutants fuzz lint bench format install deb clean; see README.md.
#   make test                       everything, ends with "N passed, N failed"
#   make unit ONLY=core/raft        one folder's unit tests
#   make SAN=address,undefined test the same tests under sanitizers
#   make sim SEED=4711              replays one simulated history
#   make fuzz FUZZ=job-file         looks for input that a parser fails on
MAKEFLAGS += --no-builtin-rules
.DEFAULT_GOAL := all
# All processors, as far as the memory reaches (a compiler takes up to 2 GB); -j says otherwise.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell awk -v all=$$(nproc) '/MemTotal/ { fit = int($$2 / 1900000); print fit < 1 ? 1 : fit < all ? fit : all }' /proc/meminfo)
endif
SAN ?=
V ?=
# DEBUG=-g, after `make clean`: with what a debugger needs.
DEBUG ?=
Q := $(if $(V),,@)
comma := ,
# So many files of a folder and those below it are compiled as one: most of a file's time goes into templates that its
# neighbours need too. Names in their unnamed namespaces must differ, but for those of tests. 1: each by itself.
TOGETHER ?= 96
VARIANT := $(if $(SAN),$(subst $(comma),-,$(SAN)),release)$(if $(filter 1,$(TOGETHER)),-apart)
OUT := build/$(VARIANT)
DEPS := build/.deps$(if $(SAN),-clang)

# Clang compiles sanitized code much faster than gcc.
CXX := $(if $(shell command -v ccache),ccache )$(if $(SAN),clang++,g++)
CC := $(if $(shell command -v ccache),ccache )$(if $(SAN),clang,gcc)
LLHTTP := /usr/share/llhttp
PRECOMPILED := $(if $(SAN),,$(OUT)/core/base/precompiled.h.gch)
# What waits for people, files or other processes is compiled for size: half as large as for speed.
FOR_SIZE := $(if $(SAN),,cli agent core/jobspec core/client core/cron net/grpc net/relay)
# These passes take a quarter of the compiler's time for such code, and make it only 4 % smaller.
SMALL := -Os $(addprefix -fno-,code-hoisting devirtualize expensive-optimizations gcse ipa-bit-cp ipa-cp ipa-icf ipa-modref ipa-sra ipa-vrp partial-inlining schedule-insns2 thread-jumps tree-pre tree-pta tree-vectorize tree-vrp)
FOR_SPEED := agent/server agent/dns
PRECOMPILED_SMALL := $(if $(FOR_SIZE),$(OUT)/small/precompiled.h.gch)
# These use libraries that throw. The rest of the product is compiled without exceptions, in a fifth less time.
CATCHING := store/sqlite.cpp core/cron/zone.cpp agent/log/sink.cpp
# Tests are compiled fast. These run for long, so they are compiled as the product is.
LONG_TESTS := tests/sim tests/support tests/bench
# Catch2's header is a quarter of what a test takes to compile.
PRECOMPILED_TESTS := $(if $(SAN),,$(OUT)/tests/precompiled.h.gch)
PRECOMPILED_CATCHING := $(if $(SAN),,$(OUT)/catching/precompiled.h.gch)
export CCACHE_SLOPPINESS := pch_defines,time_macros
export CCACHE_PCH_EXTSUM := true
# Checkouts share their results. All paths are relative; only the folder named in debug information may be another's.
export CCACHE_NOHASHDIR := true

# gcc 12 at -O2 sees overlaps in std::string and unset std::optional members that are not there (GCC bugs
# 105329, 105593); in precompiled headers it no longer knows that they are the system's, and warns of more.
WARN := $(if $(SAN),-w,-Wall -Wextra -Werror -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread -Wno-restrict -Wno-maybe-uninitialized $(if $(filter 1,$(TOGETHER)),,-Wno-subobject-linkage) -Wnon-virtual-dtor -Wshadow=compatible-local)
# What dpkg-buildflags gives Debian's own packages with hardening=+all; its compiler makes a PIE anyway.
HARDEN := -fstack-protector-strong -fstack-clash-protection -D_FORTIFY_SOURCE=2 -Wformat -Werror=format-security
# The compiler collects no garbage in its first gigabyte, which saves a tenth of its time.
OPT := $(if $(SAN),-O0 -g1,-O2 -fno-plt $(HARDEN) --param=ggc-min-heapsize=500000) $(DEBUG)
SANFLAGS := $(if $(SAN),-fsanitize=$(SAN) -fno-sanitize-recover=all -fno-omit-frame-pointer -fsanitize-ignorelist=tests/sanitizers.ignore -DSANITIZED)
CXXFLAGS := -std=c++20 $(OPT) $(SANFLAGS) $(WARN) -I. -isystem /usr/share/include/llhttp -DSPDLOG_COMPILED_LIB -DSPDLOG_FMT_EXTERNAL -ffunction-sections -fdata-sections
# Counts what an input reaches, and shows with what it is compared: tests/fuzz finds new inputs by it.
COVERAGE := $(if $(SAN),-fsanitize-coverage=inline-8bit-counters$(comma)pc-table$(comma)trace-cmp)
CFLAGS := $(OPT) $(SANFLAGS) $(COVERAGE) -w -I/usr/share/include/llhttp -ffunction-sections -fdata-sections
# gold folds functions that came out the same, as many of templates do.
LDFLAGS := $(SANFLAGS) $(if $(SAN),,-fuse-ld=gold -Wl$(comma)--icf=safe) -Wl,--gc-sections -Wl,--as-needed -Wl,-z,relro,-z,now
# -lresolv: tests read DNS answers with it.
CORE_LIBS := -lsodium -lresolv -lre2 -lyaml -lcrypt -ldate-tz
LIBS := -luv -lssl -lcrypto -lwslay -lnghttp2 -lz -lSQLiteCpp -lsqlite3 -lspdlog -lfmt $(CORE_LIBS) -lpthread

PARTS := core store net agent cli
sources = $(shell find $(1) -name '*.cpp' 2>/dev/null | LC_ALL=C sort)
# A file that somebody edits leaves its group until `make clean`, so that the next edit compiles only that file.
EDITED := $(shell mkdir -p $(OUT); { cat $(OUT)/edited; git diff --name-only HEAD -- '*.cpp'; } 2>/dev/null | awk '!seen[$$0]++' | tail -n 60 >$(OUT)/edited.$$$$; mv $(OUT)/edited.$$$$ $(OUT)/edited; cat $(OUT)/edited)
MUTATED := $(if $(filter mutants,$(MAKECMDGOALS)),$(shell sed -n 's,^+++ b/,,p' tests/mutants/*.patch))
# object:file:file:... for every object that is linked whole.
OBJECTS := $(shell find $(PARTS) tests -name '*.cpp' ! -path cli/main.cpp ! -path tests/main.cpp | LC_ALL=C sort | awk -v most=$(TOGETHER) -v most_tests=32 -v apart='$(CATCHING) $(EDITED) $(MUTATED)' -v out=$(OUT) -f tests/together.awk)
objects = $(addprefix $(OUT)/,$(foreach object,$(filter $(addsuffix /%,$(1)),$(OBJECTS)),$(firstword $(subst :, ,$(object)))))
LLHTTP_OBJECTS := $(patsubst %,$(OUT)/llhttp/%.o,api http llhttp)
NOMAD_MAIN := $(OUT)/cli/main.o
libs = $(patsubst %,$(OUT)/lib%.a,$(1))

all: build/nomad

# Each step says which it is of how many, "[331/438]". The first counts them and says how long they may take.
SECONDS_PER_STEP := 14 # of one processor
TOTAL = $(eval TOTAL := $(shell $(MAKE) -n $(MAKEOVERRIDES) TOTAL=0 $(MAKECMDGOALS) 2>/dev/null | grep -c '^echo "  '))$(if $(filter 0 1 2 3 4 5 6 7 8 9,$(TOTAL)),,$(info compiling $(TOTAL) groups of files: about $(shell echo $$((($(TOTAL) * $(SECONDS_PER_STEP) / $$(nproc) + 59) / 60))) minutes the first time))$(TOTAL)
STEPS :=
step = $(if $(filter 0,$(TOTAL)),,$(eval STEPS += x)[$(words $(STEPS))/$(TOTAL)] )

# The stripped binary. Never sanitized, whatever this make was called with.
ifeq ($(SAN),)
# The small groups of net come last, so that no processor waits long for another at the end.
build/nomad: $(call libs,core agent cli store net) $(OUT)/nomad
	@cp -f $(OUT)/nomad.stripped $@
else
build/nomad: FORCE
	@$(MAKE) --no-print-directory SAN= $@
endif

# Of a template's copies the linker keeps the first, so those compiled for speed come before those for size.
$(OUT)/nomad: $(filter-out $(call objects,$(FOR_SIZE)),$(call objects,$(PARTS))) $(call objects,$(FOR_SPEED)) $(NOMAD_MAIN) $(call libs,cli agent net store core)
	$(Q)$(CXX) $(LDFLAGS) $^ $(LIBS) -o $@
	@strip -o $@.stripped $@

define archive
$(OUT)/lib$(1).a: $(call objects,$(1)) $(if $(filter net,$(1)),$(LLHTTP_OBJECTS)) $(if $(filter cli,$(1)),$(OUT)/cli/commit.o) $(if $(filter agent,$(1)),$(OUT)/agent/ui/files.o)
	@rm -f $$@
	@mkdir -p $$(@D)
	@ar qcsT $$@ $$^
endef
$(foreach part,$(PARTS),$(eval $(call archive,$(part))))

# $(call compile,source,object below $(OUT)): with what its folder is compiled with.
small = $(filter-out $(addsuffix /%,$(FOR_SPEED)) $(CATCHING:.cpp=.o),$(filter $(addsuffix /%,$(FOR_SIZE)),$(1)))
quick = $(if $(SAN),,$(if $(filter $(addsuffix /%,$(LONG_TESTS)),$(1)),,$(filter tests/%,$(1))))
catches = $(filter tests/% $(CATCHING:.cpp=.o),$(1))
precompiled = $(if $(call catches,$(1)),$(if $(call quick,$(1)),$(PRECOMPILED_TESTS),$(PRECOMPILED_CATCHING)),$(if $(call small,$(1)),$(PRECOMPILED_SMALL),$(PRECOMPILED)))
# Sanitized code is compiled fast, but for what tests run millions of times.
busy = $(and $(SAN),$(filter core/% store/% tests/support/% tests/unit/core/gossip/% tests/unit/core/raft/%,$(1)))
fuzzed = $(filter core/% store/% net/% agent/%,$(1))
compile = $(CXX) $(CXXFLAGS) $(if $(call catches,$(2)),,-fno-exceptions) $(if $(call small,$(2)),$(SMALL)) $(if $(call quick,$(2)),-O1) $(if $(call busy,$(2)),-O1) $(if $(call fuzzed,$(2)),$(COVERAGE)) $(patsubst %.gch,-include %,$(call precompiled,$(2))) -MMD -MP -c $(1) -o $(OUT)/$(2)

# $(call together,object,files)
define together
$(OUT)/$(1): $(2) $(OUT)/$(1:.o=.files) $(call precompiled,$(1)) | $(DEPS) $(PRECOMPILED) $(PRECOMPILED_SMALL)
	@echo "  $$(step)$(VARIANT) $(dir $(1)): $(words $(2)) files"
	@$(if $(filter tests/%,$(1)),tests/together.sh,printf '#include "%s"\n') $(2) >$$(@:.o=.cpp)
	$(Q)$(call compile,$$(@:.o=.cpp),$(1))
endef
$(foreach object,$(OBJECTS),$(if $(findstring /together-,$(object)),$(eval $(call together,$(firstword $(subst :, ,$(object))),$(wordlist 2,999,$(subst :, ,$(object)))))))
# One file by itself. $(call apart,folder/)
define apart
$(OUT)/$(1)%.o: $(1)%.cpp $(call precompiled,$(1)x) | $(DEPS)
	@mkdir -p $$(@D)
	@echo "  $$(step)$(VARIANT) $$<"
	$(Q)$$(call compile,$$<,$(1)$$*.o)
endef
$(eval $(call apart,))
$(foreach folder,tests $(LONG_TESTS) $(FOR_SIZE) $(FOR_SPEED),$(eval $(call apart,$(folder)/)))
$(patsubst %.cpp,$(OUT)/%.o,$(CATCHING)): $(PRECOMPILED_CATCHING)
# What `nomad version` says of the source. Written again only when it has changed.
$(OUT)/cli/commit.cpp: FORCE
	@mkdir -p $(@D)
	@echo "namespace cli { extern const char kCommit[]; const char kCommit[] = \"$$(git describe --always --dirty --exclude '*' --abbrev=10 2>/dev/null)\"; }" >$@.new
	@cmp -s $@.new $@ && rm $@.new || mv $@.new $@
$(OUT)/cli/commit.o: $(OUT)/cli/commit.cpp
	$(Q)$(CXX) $(CXXFLAGS) -c $< -o $@
# The digest beside it lets ccache compare 16 bytes instead of 60 MB, and the same ones in every checkout.
# All objects depend on these, so changed flags reach them too.
$(PRECOMPILED): FLAGS := -fno-exceptions
$(PRECOMPILED_SMALL): FLAGS := $(SMALL) -fno-exceptions
$(PRECOMPILED_TESTS): FLAGS := -O1 -include catch2/catch.hpp
$(PRECOMPILED) $(PRECOMPILED_SMALL) $(PRECOMPILED_TESTS) $(PRECOMPILED_CATCHING): core/base/precompiled.h Makefile | $(DEPS)
	@mkdir -p $(@D)
	@cp $< $(@:%.gch=%)
	@(cat $<; echo $(CXXFLAGS) $(FLAGS)) | sha256sum >$@.sum
	$(Q)g++ $(CXXFLAGS) $(FLAGS) -x c++-header $< -o $@
# The web pages: bundled with Mithril, compressed, and data of the program.
UI := $(OUT)/agent/ui
$(UI)/files.o: $(shell find agent/ui -type f ! -name '*.md') | $(DEPS)
	@mkdir -p $(@D)
	@echo "  $(step)$(VARIANT) agent/ui"
	$(Q)NODE_PATH=/usr/lib/nodejs:/usr/share/nodejs esbuild agent/ui/app.js agent/ui/app.css --bundle --minify --target=es2020 --log-level=warning --outdir=$(UI)
	@cp agent/ui/index.html agent/ui/icon.svg $(UI)
	@for file in index.html app.js app.css icon.svg; do gzip -9nc $(UI)/$$file >$(UI)/$$file.gz || exit; done
	$(Q)gcc -c agent/ui/files.S -Wa,-I$(UI) -o $@
# Their sources are no prerequisites: on a new machine they exist only once the packages are installed.
$(LLHTTP_OBJECTS): $(OUT)/llhttp/%.o: | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CC) $(CFLAGS) -c $(LLHTTP)/$*.c -o $@
# Catch2's own main: built once, plainly, because sanitized it would take many times as long.
build/catch/%.o: tests/%.cpp | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CXX) -std=c++20 -O0 -I. -c $< -o $@

# ---- tests ---------------------------------------------------------------------------------------
# The core tests link libcore.a and nothing else: the linker too proves core pure.
SUPPORT := $(call objects,tests/support)
ONLY ?=
unit_objects = $(call objects,tests/unit/$(if $(ONLY),$(ONLY),$(1)))
test_libs_support := core
test_libs_core := core
test_libs_store := store core
test_libs_net := net core
test_libs_agent := agent net store core
test_libs_cli := cli agent net store core
define unit_test
$(OUT)/test-$(if $(ONLY),$(subst /,-,$(ONLY))-only,$(1)): build/catch/main.o $$(call unit_objects,$(1)) $(SUPPORT) $(call libs,$(test_libs_$(1)))
	$$(Q)$$(CXX) $$(LDFLAGS) $$^ $(if $(filter core support,$(1)),$(CORE_LIBS),$(LIBS)) -o $$@
endef
$(foreach part,$(if $(ONLY),$(firstword $(subst /, ,$(ONLY))),$(PARTS) support),$(eval $(call unit_test,$(part))))
UNIT_PARTS := $(foreach part,$(PARTS) support,$(if $(call sources,tests/unit/$(part)),$(part)))
UNIT_TESTS := $(patsubst %,$(OUT)/test-%,$(UNIT_PARTS))

define program
$(OUT)/$(1): $(3) $$(call objects,tests/$(1)) $(SUPPORT) $(call libs,$(2))
	$$(CXX) $$(LDFLAGS) $$^ $$(LIBS) -o $$@
endef
$(eval $(call program,transcripts,core))
SIM_AGENT := $(patsubst %,$(OUT)/agent/server/%.o,storage/recovery repair/repair cluster/departed cluster/server_tags)
$(eval $(call program,sim,net store core,$(SIM_AGENT)))
# Its objects, pages and rows come and go all day: faster with mimalloc, where tests/deps.sh could install it.
$(OUT)/sim: LIBS := $(if $(SAN),,$(wildcard /usr/lib/*/libmimalloc.so.2)) $(LIBS)
$(eval $(call program,integration,net core,build/catch/main.o))
# Micro-benchmarks stand beside the load generator, which drives real agents.
BENCH_MICRO := $(patsubst %.cpp,$(OUT)/%.o,$(wildcard tests/bench/*.cpp))
LOAD := $(call objects,tests/bench/load) $(patsubst %,$(OUT)/tests/integration/%.o,cluster container_engine gossip jobs other_process servers sockets work)
$(OUT)/bench: $(BENCH_MICRO) $(SUPPORT) $(call libs,agent net store core)
	$(Q)$(CXX) $(LDFLAGS) $^ $(LIBS) -o $@
$(OUT)/nomad-load: $(LOAD) $(call libs,net core)
	$(Q)$(CXX) $(LDFLAGS) $^ $(LIBS) -o $@

# Needs the counters that sanitized code has.
$(OUT)/fuzz: $(call objects,tests/fuzz) $(SUPPORT) $(call libs,agent net store core)
	$(Q)$(CXX) $(LDFLAGS) -fsanitize=fuzzer $^ $(LIBS) -o $@

unit: $(if $(ONLY),$(OUT)/test-$(subst /,-,$(ONLY))-only,$(UNIT_TESTS))
	@tests/run.sh $^
unit-programs: $(UNIT_TESTS)
SIM_SEEDS ?= 200
TRANSCRIPTS := $(if $(call sources,tests/transcripts),$(OUT)/transcripts)
# The last release, from which the tests upgrade.
RELEASED := build/nomad-560dd308
$(RELEASED): | $(DEPS)
	@tests/released.sh $(@:build/nomad-%=%) $@
test: build/nomad $(UNIT_TESTS) $(TRANSCRIPTS) $(OUT)/sim $(OUT)/integration | $(RELEASED)
	@NOMAD_RELEASED_BIN='$(CURDIR)/$(RELEASED)' NOMAD_BIN='$(CURDIR)/$(if $(SAN),$(OUT)/nomad,build/nomad)' tests/run.sh $(filter-out build/nomad,$^) tests/surface/api.py tests/surface/commands.py tests/install.sh tests/web/pages.sh
ifneq ($(SAN),)
test: $(OUT)/nomad
endif
# SERVERS=3: so many, instead of as many as each seed draws. SIM_FROM=201: the first of the seeds.
SERVERS ?= 0
SIM_FROM ?= 1
sim: $(OUT)/sim
	$(OUT)/sim --servers $(SERVERS) $(if $(SEED),--seed $(SEED),--seeds $(SIM_SEEDS) --from $(SIM_FROM))
# The same for gossip: members instead of servers. Its figures are `sim --gossip-figures`.
sim-gossip: $(OUT)/sim
	$(OUT)/sim --gossip --servers $(SERVERS) $(if $(SEED),--seed $(SEED),--seeds $(SIM_SEEDS) --from $(SIM_FROM))
# The same for one client.
sim-client: $(OUT)/sim
	$(OUT)/sim --client $(if $(SEED),--seed $(SEED),--seeds $(SIM_SEEDS) --from $(SIM_FROM))
# Bugs put in on purpose; each must be found. MUTANT=name picks some, SEEDS=n is how long to look.
SIM_OBJECTS := $(SIM_AGENT) $(call objects,tests/sim) $(SUPPORT) $(call libs,net store core)
mutants: $(OUT)/sim
	@CXX='$(CXX)' CXXFLAGS='$(CXXFLAGS) -fno-exceptions $(PRECOMPILED:%.gch=-include %)' LDFLAGS='$(LDFLAGS)' LIBS='$(LIBS)' \
	  OBJECTS='$(SIM_OBJECTS)' OUT='$(OUT)' MUTANT='$(MUTANT)' tests/mutants/run.sh
# FUZZ="job-file raft": only these parsers; FUZZ_SECONDS: for each.
FUZZ ?=
FUZZ_SECONDS ?= 600
ifneq ($(SAN),)
fuzz: $(OUT)/fuzz
	@tests/fuzz/run.sh $< $(FUZZ_SECONDS) $(FUZZ)
else
fuzz:
	@$(MAKE) --no-print-directory SAN=address,undefined fuzz
endif
lint:
	@tests/lint/all.sh

deps $(DEPS): tests/deps.sh
	@tests/deps.sh $(if $(SAN),clang libclang-rt-dev)
	@mkdir -p build && touch $(DEPS)
dev: build/nomad
	build/nomad agent -dev
demo: build/nomad
	@tests/demo.sh build/nomad
bench bench-save bench-compare: build/nomad
	@$(MAKE) --no-print-directory SAN= build/release/nomad-load build/release/bench
	@tests/bench/run.sh $@
format:
	clang-format -i $(call sources,core store net agent cli tests) $(shell find core store net agent cli tests -name '*.h' -o -name '*.js' -o -name '*.mjs')
# PREFIX, SYSCONFDIR, DESTDIR: where to; VERSION: what the package calls itself. See agent/package/.
install: build/nomad
	@DESTDIR='$(DESTDIR)' $(if $(PREFIX),PREFIX='$(PREFIX)') $(if $(SYSCONFDIR),SYSCONFDIR='$(SYSCONFDIR)') agent/package/install.sh build/nomad
deb: build/nomad
	@VERSION='$(VERSION)' agent/package/deb.sh build/nomad build
# Installs, upgrades and removes the package on a machine of its own, which is started again and loses its power.
guest-test: build/nomad
	@tests/guest/run.sh build/nomad
clean:
	rm -rf build
FORCE:
.PHONY: all deps dev demo test unit unit-programs sim sim-gossip sim-client mutants fuzz lint bench bench-save bench-compare format install deb guest-test clean FORCE
.PRECIOUS: $(OUT)/%.o build/catch/%.o
-include $(shell find $(OUT) -name '*.d' 2>/dev/null)

# SPDX-License-Identifier: MPL-2.0
# The variants of the build, and the flags for each object.
#
#   release    GCC, optimized and hardened, warnings are errors
#   quick      clang -O0 without debug information: the demo and `make test`
#   debug      clang -O0 -g, in small groups of files: the edit loop
#   sanitized  clang with the sanitizers that SAN names
#
# clang compiles faster. It uses the standard library of GCC 16, too.

# What `make tools` has fetched comes first. $(shell) does not get the new PATH.
TOOLS := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/nomad-cpp/tools
export PATH := $(TOOLS)/bin:$(PATH)
gcc_folder = $(abspath $(dir $(shell PATH='$(PATH)' g++ -print-file-name=$(1) 2>/dev/null)))
GCC_FOLDER := $(call gcc_folder,libgcc.a)
# The system's own standard library may be older.
RUN_PATH := -Wl,-rpath,$(call gcc_folder,libstdc++.so)

comma := ,
SAN ?=
EDIT_GOALS := $(filter debug unit integration,$(MAKECMDGOALS))
QUICK_GOALS := $(filter demo dev test test-programs test-kernel types,$(MAKECMDGOALS))
ifneq ($(filter deb,$(MAKECMDGOALS)),)
VARIANT ?= release
endif
VARIANT ?= $(if $(EDIT_GOALS),debug,$(if $(QUICK_GOALS),quick,release))
ifneq ($(SAN),)
override VARIANT := sanitized
endif
OUT := build/$(if $(SAN),$(subst $(comma),-,$(SAN)),$(VARIANT))

# ARCH=arm64 or amd64 compiles the release variant for that processor.
NATIVE := $(if $(filter aarch64,$(shell uname -m)),arm64,amd64)
ARCH := $(NATIVE)
TRIPLET := $(if $(filter arm64,$(ARCH)),aarch64,x86_64)-linux-gnu
SYSROOT := build/sysroot-$(ARCH)
ifneq ($(ARCH),$(NATIVE))
override VARIANT := release
OUT := build/$(ARCH)
CROSS := $(TRIPLET)-
CROSS_HEADERS := -isystem $(SYSROOT)/usr/include \
  -isystem $(SYSROOT)/usr/include/$(TRIPLET)
endif
# TRAINING=generate or use: the two builds of a trained program (dist.mk).
ifneq ($(TRAINING),)
OUT := build/trained
endif
Q := $(if $(V),,@)
FLAG_FILES := .make/flags.mk compile_flags.txt

# Not looked up: on a new machine it is installed after this file has been read.
# LANG is part of its keys; with one value, all shells share their results.
CCACHE := env LANG=C.UTF-8 ccache
DEBIAN_12 := $(shell grep '^VERSION_ID="12"' /etc/os-release)
export CCACHE_SLOPPINESS := pch_defines,time_macros
export CCACHE_SLOPPINESS += ,include_file_mtime,include_file_ctime
export CCACHE_PCH_EXTSUM := true
# Checkouts share their results: all paths are relative.
export CCACHE_NOHASHDIR := true

# $(call below,folders,object) is empty unless the object is in one of them.
below = $(filter $(addsuffix /%,$(1)),$(2))

# This uses a library that throws. The rest of the product is compiled without
# exceptions, in a fifth less time.
CATCHING := store/sqlite.cpp
catches = $(filter tests/% $(CATCHING:.cpp=.o),$(1))

# Debian 12's RapidJSON has an operator that cannot compile, and that nothing
# calls. The one file that includes it has templates checked only where used.
WITH_RAPIDJSON := core/base/json.cpp
lenient = $(if $(filter $(WITH_RAPIDJSON:.cpp=.o),$(1)),$(LENIENT))

# An object's profile selects its flags (FLAGS_<profile>) and the headers that
# are precompiled for it (PCH_<profile>).
PCH_BASE := core/base/precompiled.h
PCH_MODEL := $(PCH_BASE) core/model/precompiled.h

ifeq ($(VARIANT),release)
# Debug information names no folder of the machine that builds.
HERE := env PWD=/proc/self/cwd
COMPILER := $(CROSS)g++
CC := $(HERE) $(CCACHE) $(CROSS)gcc
DEPS := $(if $(CROSS),$(SYSROOT)/.done,deps)
# Templates are instantiated once for each group, so large groups are cheapest.
GROUPS := -v depth=2 -v most=96 -v most_tests=32
# What dpkg-buildflags gives Debian's packages with hardening=+all.
HARDEN := -fstack-protector-strong -fstack-clash-protection \
  -D_FORTIFY_SOURCE=2 -Wformat -Werror=format-security
# No garbage collection in the compiler's first 500 MB saves a tenth of its time.
OPT := -O2 -fno-plt $(HARDEN) --param=ggc-min-heapsize=500000 \
  -fdebug-prefix-map=/proc/self/cwd=. $(CROSS_HEADERS) $(DEBUG)
# At -O2 GCC sees overlaps in std::string and unset std::optional members that
# are not there (GCC bugs 105329, 105593).
WARN := -Wall -Wextra -Werror -Wnon-virtual-dtor -Wshadow=compatible-local \
  -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread \
  -Wno-restrict -Wno-maybe-uninitialized -Wno-subobject-linkage
LENIENT := -Wno-template-body
# gold folds identical functions, as many instances of templates are. Debian 13
# installs it only on request.
LINK = $(if $(shell command -v $(CROSS)ld.gold),-fuse-ld=gold -Wl$(comma)--icf=safe)
ifneq ($(TRAINING),)
# No later build could use these objects.
CCACHE :=
# The threads share their counters, so a few counts are lost.
TRAINED_generate := -fprofile-generate=$(CURDIR)/$(OUT)/counts
TRAINED_use := -fprofile-use=$(OUT)/counts -fprofile-correction
LINK += $(TRAINED_$(TRAINING))
OPT += $(TRAINED_$(TRAINING))
# A profile that does not fit the code of a function is an error.
WARN := -Werror=coverage-mismatch -Wno-missing-profile -Wno-subobject-linkage \
  -Wno-stringop-overflow -Wno-stringop-overread
endif

# Code that waits for people, files or other processes is compiled for size.
FOR_SIZE := cli agent core/jobspec core/hcl core/client core/cron net/grpc \
  net/relay
FOR_SPEED := agent/server agent/dns
# These tests run for long, so they are optimized as the product is.
LONG_TESTS := tests/sim tests/support tests/bench
profile = $(or $(if $(filter %-mutable.o,$(1)),mutable),$(strip \
  $(if $(call catches,$(1)), \
    $(if $(call below,tests,$(1)), \
      $(if $(call below,$(LONG_TESTS),$(1)),catching,test),catching), \
    $(if $(call below,$(FOR_SIZE),$(1)), \
      $(if $(call below,$(FOR_SPEED),$(1)),fast,small),fast))))
FLAGS_fast := -fno-exceptions -g1
# These passes take a quarter of the compiler's time and save 4 % of the size.
FLAGS_small := -fno-exceptions -g1 -Os $(addprefix -fno-,code-hoisting \
  devirtualize expensive-optimizations gcse ipa-bit-cp ipa-cp ipa-icf \
  ipa-modref ipa-sra ipa-vrp partial-inlining schedule-insns2 thread-jumps \
  tree-pre tree-pta tree-vectorize tree-vrp)
# Tests for another processor run once, so compiling is the larger cost.
FLAGS_test := $(if $(CROSS),-O0 -U_FORTIFY_SOURCE,-O1)
# No call of an external function is inlined, so the linker can replace it with
# a mutant's (tests/mutants/run.sh).
FLAGS_mutable := -fno-exceptions -fPIC -fsemantic-interposition
PCH_mutable := $(PCH_MODEL)
# Most mutants fail within seconds, so compiling is the larger cost.
MUTANT_OPT := -Og
PCH_fast := $(PCH_BASE)
PCH_small := $(PCH_BASE)
PCH_catching := $(PCH_BASE)
PCH_test := $(PCH_BASE) catch2/catch.hpp
PROFILES := fast small catching test mutable

else ifneq ($(filter quick debug sanitized,$(VARIANT)),)
# Debian 12 has version 22 only among its security updates.
HAS_CLANG_22 := $(shell command -v clang++-22 || \
  apt-get indextargets --no-release-info 2>/dev/null | grep bookworm-security)
CLANG := $(if $(DEBIAN_12),$(if $(HAS_CLANG_22),22,19),22)
COMPILER := clang++-$(CLANG)
CC := $(CCACHE) clang-$(CLANG)
COMPILER_PACKAGES := clang-$(CLANG) lld-$(CLANG) \
  $(if $(SAN),libclang-rt-$(CLANG)-dev)
# One version cannot read the other's precompiled headers.
FLAG_FILES += $(OUT)/$(COMPILER).used
$(OUT)/$(COMPILER).used:
	@mkdir -p $(@D) && rm -f $(@D)/*.used && touch $@
# By itself, clang takes the library of Debian's GCC.
WITH_GCC := --gcc-install-dir=$(GCC_FOLDER)
DEPS := deps
LINK := -fuse-ld=lld $(WITH_GCC)
LENIENT := -fdelayed-template-parsing -Wno-delayed-template-parsing-in-cxx20
# Without a time stamp ccache can compare precompiled headers.
PCH_OPTIONS := -fpch-instantiate-templates -Xclang -fno-pch-timestamp
# clang names the files of a precompiled header by their absolute paths, which
# would keep another checkout from using this one's results.
export CCACHE_BASEDIR := $(CURDIR)

ifneq ($(VARIANT),sanitized)
WARN := -Wall -Wextra -Wno-unused-lambda-capture -Wno-for-loop-analysis
ifeq ($(VARIANT),quick)
GROUPS := -v depth=1 -v most=160 -v test_depth=4 -v most_tests=64
OPT := -O0 -fno-addrsig
SECTIONS :=
# A warning about a later library must not stop a user's first build.
WARN += $(if $(DEBIAN_12),-Werror)
else
GROUPS := -v depth=9 -v most=16 -v most_tests=8
# Split debug information is not copied by the linker.
OPT := -O0 -g -gsplit-dwarf
endif
# An edit of the model does not compile these again.
WITHOUT_MODEL := net core/base core/cron core/filter core/gossip core/hcl \
  core/metrics core/raft core/template store/log store/snapshot
profile = $(strip \
  $(if $(call catches,$(1)), \
    $(if $(filter %_test.o,$(1))$(findstring /tests-,$(1)),test,catching), \
    $(if $(call below,$(WITHOUT_MODEL),$(1)),base,model)))
FLAGS_base := -fno-exceptions
FLAGS_model := -fno-exceptions
# Tests name only the members that matter to them.
FLAGS_test := -Wno-missing-designated-field-initializers
PCH_base := $(PCH_BASE)
PCH_model := $(PCH_MODEL)
PCH_catching := $(PCH_MODEL)
PCH_test := $(PCH_MODEL) catch2/catch.hpp
PROFILES := base model catching test

else
GROUPS := -v depth=2 -v most=96 -v test_depth=4 -v most_tests=64
SANITIZE := -fsanitize=$(SAN) -fno-sanitize-recover=all \
  -fno-omit-frame-pointer -fsanitize-ignorelist=tests/sanitizers.ignore
OPT := -O0 -g1 $(SANITIZE) -DSANITIZED -D_GLIBCXX_ASSERTIONS -fno-pie
SECTIONS :=
WARN := -w
# Relocations would delay each start of the program.
LINK += $(SANITIZE) -no-pie
# tests/fuzz finds new inputs by these counters.
COVERAGE := -fsanitize-coverage=inline-8bit-counters,pc-table,trace-cmp \
  -fsanitize-coverage-ignorelist=tests/sanitizers.ignore
# Tests run these millions of times. With sanitizers, optimizing is slow.
FOR_SPEED := core/base core/gossip core/raft store/log
FOR_SIZE := core store net agent cli
HOT := $(FOR_SPEED) tests/unit/core/gossip tests/unit/core/raft
profile = $(if $(call catches,$(1)),catching,product)
extra_flags = $(if $(call below,$(HOT),$(1)),-O1) \
  $(if $(call below,core store net agent,$(1)),$(COVERAGE))
FLAGS_product := -fno-exceptions
endif

else
$(error VARIANT is release, quick or debug, not $(VARIANT))
endif

# With huge pages for its heap, a compiler takes 8 % less time.
HUGE_PAGES := env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864
CXX := $(HUGE_PAGES) $(HERE) $(CCACHE) $(COMPILER)
SECTIONS ?= -ffunction-sections -fdata-sections
# clangd and clang-tidy read compile_flags.txt too. They need its -xc++ for
# headers; g++ would link after precompiling one.
CXXFLAGS := $(filter-out -xc++,$(strip $(file <compile_flags.txt))) \
  $(WITH_GCC) $(OPT) $(WARN) $(SECTIONS)
CFLAGS := $(OPT) $(COVERAGE) -w -I/usr/share/include/llhttp $(SECTIONS)
LDFLAGS = $(LINK) -Wl,--gc-sections -Wl,--as-needed -Wl,-z,relro,-z,now

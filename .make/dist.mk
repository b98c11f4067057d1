# SPDX-License-Identifier: MPL-2.0
# `make dist`: the program as one file that needs only glibc, and its packages.

DIST := build/dist
ARCHES := amd64 arm64
RELEASE_MAKE = $(MAKE) --no-print-directory SAN= VARIANT=release
# Each training gives other counts. With PROFILE=file, the build is that of the
# release which has this file.
NEW_PROFILE := build/nomad-linux-$(NATIVE).profile.tar.gz
PROFILE :=
# The part of a profile that tells the linker which code to put together.
CODE_ORDER := build/trained/counts/code-order.txt
PACK_PROFILE := tar -C build/trained/counts --sort=name --mtime=@0 --owner=0 \
  --group=0 --numeric-owner -czf $(NEW_PROFILE) .
dist: trained
	@rm -rf $(DIST)
	+@$(RELEASE_MAKE) TRAINING=use deb
	@cp build/trained/profile.tar.gz $(DIST)/$(notdir $(NEW_PROFILE))
	+@$(RELEASE_MAKE) ARCH=$(filter-out $(NATIVE),$(ARCHES)) deb
	@cd $(DIST) && sha256sum nomad* LICENSES.txt >SHA256SUMS && ls -l
deb: $(OUT)/nomad-static
	@VERSION='$(VERSION)' agent/package/dist/pack.sh $< $(ARCH) $(SYSROOT) $(DIST)

# Both builds have one folder, since gcc finds a function's counts by the names
# of its object and its source.
profile:
	+@$(RELEASE_MAKE) build/release/nomad-load
	@rm -rf build/trained
	+@$(RELEASE_MAKE) TRAINING=generate build/trained/nomad-static
	@NOMAD_BIN='$(CURDIR)/build/trained/nomad-static' tests/bench/training.py
	@$(PACK_PROFILE)
trained: $(if $(PROFILE),,profile)
	@cp '$(or $(PROFILE),$(NEW_PROFILE))' build/profile.new
	@rm -rf build/trained && mkdir -p build/trained/counts
	@mv build/profile.new build/trained/profile.tar.gz
	@tar -C build/trained/counts -xzf build/trained/profile.tar.gz
	+@$(RELEASE_MAKE) TRAINING=use $(CODE_ORDER)
	+@$(RELEASE_MAKE) TRAINING=use build/trained/nomad-static
# The order names functions of the optimized program, so a new profile gets it
# from a first link of that.
$(CODE_ORDER): | build/trained/nomad-static
	@tests/deps.sh valgrind
	@tests/bench/code_order.py $| $@
	@$(PACK_PROFILE) && cp $(NEW_PROFILE) build/trained/profile.tar.gz
	@rm $|

$(SYSROOT)/.done: agent/package/dist/sysroot.sh | deps
	@$(if $(CROSS),tests/deps.sh binutils-$(subst _,-,$(TRIPLET)) libc6-dev-$(ARCH)-cross)
	@$(if $(CROSS),.make/fetch_tools.sh '$(TOOLS)' $(TRIPLET))
	@$< $(ARCH) $(SYSROOT) $(if $(CROSS),libraries)
	@touch $@

# Debian has no static archive of wslay.
$(OUT)/dist/wslay.o: $(SYSROOT)/.done
	@mkdir -p $(@D)
	$(Q)$(HERE) $(CROSS)gcc $(CFLAGS) -DHAVE_ARPA_INET_H -DHAVE_NETINET_IN_H -r \
	  $(SYSROOT)/wslay/lib/*.c -o $@
$(OUT)/dist/runtime.o $(OUT)/dist/mnl.o: $(OUT)/dist/%.o: \
  agent/package/dist/%.cc $(FLAG_FILES) | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CXX) $(CXXFLAGS) -c $< -o $@

STATIC_PARTS := $(patsubst %,$(OUT)/dist/%.o,wslay mnl runtime)
STATIC_LIBS := -static-libstdc++ -static-libgcc \
  $(if $(CROSS),-L$(SYSROOT)/usr/lib/$(TRIPLET)) -Wl,-Bstatic \
  $(filter-out -lwslay -lmnl -lresolv -lpthread $(RUN_PATH),$(LIBS:-luv=-luv_a)) \
  -Wl,-Bdynamic -lresolv
ORDERED := $(if $(TRAINING),$(patsubst %,-Wl$(comma)--section-ordering-file=%, \
  $(wildcard $(CODE_ORDER))))
$(OUT)/nomad-static: $(PROGRAM_PARTS) $(STATIC_PARTS)
	$(Q)$(CXX) $(LDFLAGS) $(ORDERED) -Wl,-z,noexecstack $^ $(STATIC_LIBS) -o $@

# `make deps` checks these. The other processor's come with its sysroot.
CHECKED_LIBS := $(LIBS) \
  $(if $(CROSS),,$(if $(filter deb,$(MAKECMDGOALS)),$(STATIC_LIBS)))

# The other processor's libraries are there only as archives.
ifneq ($(CROSS),)
LIBS := $(STATIC_PARTS) $(STATIC_LIBS)
CORE_LIBS := $(LIBS)
$(call libs,core): | $(STATIC_PARTS)
export EMULATOR := qemu-$(TRIPLET:-linux-gnu=) -L /usr/$(TRIPLET)
endif

.PHONY: dist deb profile trained

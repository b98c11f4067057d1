# SPDX-License-Identifier: MPL-2.0
# `make dist`: the program as one file that needs only glibc, and its packages.

DIST := build/dist
ARCHES := amd64 arm64
dist:
	@rm -rf $(DIST)
	@for arch in $(ARCHES); do \
	  $(MAKE) --no-print-directory SAN= VARIANT=release ARCH=$$arch deb || exit; \
	done
	@cd $(DIST) && sha256sum nomad* LICENSES.txt >SHA256SUMS && ls -l
deb: $(OUT)/nomad-static
	@VERSION='$(VERSION)' agent/package/dist/pack.sh $< $(ARCH) $(SYSROOT) $(DIST)

$(SYSROOT)/.done: agent/package/dist/sysroot.sh | deps
	@tests/deps.sh $(if $(CROSS),g++-$(subst _,-,$(TRIPLET)))
	@$< $(ARCH) $(SYSROOT) $(if $(CROSS),libraries)
	@touch $@

# Debian has no static archive of wslay.
$(OUT)/dist/wslay.o: $(SYSROOT)/.done
	@mkdir -p $(@D)
	$(Q)$(HERE) $(CROSS)gcc $(CFLAGS) -DHAVE_ARPA_INET_H -DHAVE_NETINET_IN_H -r \
	  $(SYSROOT)/wslay/lib/*.c -o $@
$(OUT)/dist/zones.o: agent/package/dist/zones.sh $(SYSROOT)/.done
	@mkdir -p $(@D)
	$(Q)$< $(SYSROOT)/usr/share/zoneinfo | $(CROSS)gcc -x assembler -c - -o $@
$(OUT)/dist/runtime.o $(OUT)/dist/mnl.o: $(OUT)/dist/%.o: \
  agent/package/dist/%.cc $(FLAG_FILES) | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CXX) $(CXXFLAGS) -c $< -o $@

STATIC_PARTS := $(patsubst %,$(OUT)/dist/%.o,wslay mnl zones runtime)
STATIC_LIBS := -static-libstdc++ -static-libgcc \
  $(if $(CROSS),-L$(SYSROOT)/usr/lib/$(TRIPLET)) -Wl,-Bstatic \
  $(filter-out -lwslay -lmnl -lfmt -lresolv -lpthread,$(LIBS:-luv=-luv_a)) \
  -Wl,-Bdynamic -lresolv
$(OUT)/nomad-static: $(PROGRAM_PARTS) $(STATIC_PARTS)
	$(Q)$(CXX) $(LDFLAGS) -Wl,-z,noexecstack $^ $(STATIC_LIBS) -o $@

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

.PHONY: dist deb

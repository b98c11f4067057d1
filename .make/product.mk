# SPDX-License-Identifier: MPL-2.0
# The program, its libraries and its installation.

all: build/nomad
debug: build/debug/nomad

# The stripped program is of the release variant, whatever this make builds. It
# replaces the link that the demo makes.
ifeq ($(VARIANT)$(CROSS),release)
build/nomad: $(OUT)/nomad $(shell [ ! -L build/nomad ] || echo FORCE)
	@strip -o $@.new $< && mv -f $@.new $@
else
build/nomad: FORCE
	@$(MAKE) --no-print-directory SAN= VARIANT=release ARCH=$(NATIVE) $@
endif

# Debian 12 ships llhttp as source, later releases as a library.
LLHTTP_LIB := $(if $(DEBIAN_12),,-lllhttp)
# Each library has a line in libraries.txt. -lresolv: tests read DNS answers with it.
# -lstdc++exp has std::stacktrace.
CORE_LIBS := -lsodium -lcrypto -lresolv -lre2 -lyaml -lcrypt -lstdc++exp $(RUN_PATH)
# As a shared library, libarchive would load libxml2 and ICU into every agent.
ARCHIVE_LIBS := $(patsubst %,-l:lib%.a,archive lzma zstd lz4 bz2 nettle acl)
LIBS := -luv -lssl -lwslay -lnghttp2 -lmnl $(ARCHIVE_LIBS) -lz -lSQLiteCpp -lsqlite3 \
  $(CORE_LIBS) $(LLHTTP_LIB) -lpthread

# $(call libs,parts): one thin archive for each.
libs = $(patsubst %,$(OUT)/lib%.a,$(1))
$(call libs,$(PARTS)): $(OUT)/lib%.a: $$(call objects,$$*) $(OUT)/mutated
	@rm -f $@
	@ar qcsT $@ $(filter %.o,$^)
# `make mutants` archives other objects, which must not stay for the next build.
$(OUT)/mutated: FORCE
	@mkdir -p $(@D)
	@echo '$(MUTATED)' | cmp -s - $@ || echo '$(MUTATED)' >$@

# Of a template's copies the linker keeps the first, so those compiled for
# speed come before those compiled for size.
FIRST := $(filter-out $(call objects,$(FOR_SIZE)),$(call objects,$(PARTS))) \
  $(call objects,$(FOR_SPEED))
PROGRAM_PARTS := $(FIRST) $(OUT)/cli/main.o $(call libs,cli agent net store core)
$(OUT)/nomad: $(PROGRAM_PARTS) $(if $(SAN),$(OUT)/tests/sanitizer_reports.o)
	$(Q)$(CXX) $(LDFLAGS) $^ $(LIBS) -o $@

# The commit that `nomad version` prints. Rewritten only when it has changed.
COMMIT = $(shell git describe --always --dirty --exclude '*' --abbrev=10 \
  2>/dev/null)
$(OUT)/libcli.a: $(OUT)/cli/commit.o
$(OUT)/cli/commit.cpp: FORCE
	@mkdir -p $(@D)
	@echo 'namespace cli { extern const char kCommit[] = "$(COMMIT)"; }' >$@.new
	@cmp -s $@.new $@ && rm $@.new || mv $@.new $@
$(OUT)/cli/commit.o: $(OUT)/cli/commit.cpp | $(DEPS)
	$(Q)$(CXX) $(CXXFLAGS) -c $< -o $@

# The web pages: bundled with Mithril, compressed, and linked as data. The editor is a bundle of its own.
UI := $(OUT)/agent/ui
NODE := /usr/share/nodejs
$(OUT)/libagent.a: $(UI)/files.o
$(UI)/files.o: $(shell find agent/ui -type f ! -name '*.md') | $(DEPS)
	@mkdir -p $(@D)
	@$(call announce,agent/ui)
	$(Q)NODE_PATH=/usr/lib/nodejs:$(NODE):$(NODE)/xterm/lib:$(NODE)/xterm/css esbuild \
	  agent/ui/app.js agent/ui/app.css agent/ui/editor.js --bundle --minify --target=es2020 \
	  --log-level=warning --outdir=$(UI)
	@cp agent/ui/index.html agent/ui/icon.svg $(UI)
	@for file in index.html app.js app.css editor.js editor.css icon.svg; do \
	  gzip -9nc $(UI)/$$file >$(UI)/$$file.gz || exit; \
	done
	$(Q)$(CROSS)gcc -c agent/ui/files.S -Wa,-I$(UI) -o $@

PAUSE := $(OUT)/agent/client/drivers/docker/pause_program.o
PACKAGED := $(OUT)/agent/package/packaged.o
$(PACKAGED): agent/package/nomad.service agent/package/nomad-tasks.service \
  agent/package/nomad-handover.service agent/package/config/nomad.hcl
$(OUT)/libagent.a: $(PAUSE) $(PACKAGED)
$(PAUSE) $(PACKAGED): $(OUT)/%.o: %.S | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CROSS)gcc -c $< -o $@

# llhttp's files are no prerequisites: on a new machine they exist only once the
# packages are installed.
LLHTTP := $(if $(LLHTTP_LIB),,$(patsubst %,$(OUT)/llhttp/%.o,api http llhttp))
$(OUT)/libnet.a: $(LLHTTP)
$(LLHTTP): $(OUT)/llhttp/%.o: | $(DEPS)
	@mkdir -p $(@D)
	$(Q)$(CC) $(CFLAGS) -c /usr/share/llhttp/$*.c -o $@

# The objects of the libraries that are not compiled from the C++ of PARTS.
OTHER_OBJECTS := $(OUT)/cli/commit.o $(UI)/files.o $(PAUSE) $(PACKAGED) $(LLHTTP)

PROGRAM := $(if $(filter release,$(VARIANT)),build/nomad,$(OUT)/nomad)
# The manual's commands work without a second build. An optimized program stays.
program: $(PROGRAM)
	@[ -e build/nomad ] || ln -sf $(<:build/%=%) build/nomad
dev: program
	$(PROGRAM) agent -dev
demo: program
	@tests/demo.sh $(PROGRAM)
install: build/nomad
	@DESTDIR='$(DESTDIR)' $(if $(PREFIX),PREFIX='$(PREFIX)') \
	  $(if $(SYSCONFDIR),SYSCONFDIR='$(SYSCONFDIR)') \
	  agent/package/install.sh build/nomad

.PHONY: all debug program dev demo install

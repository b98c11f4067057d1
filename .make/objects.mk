# SPDX-License-Identifier: MPL-2.0
# How sources become objects. Neighbouring files are compiled as one group,
# because most of a file's time goes into templates that its neighbours need
# too. So names in their unnamed namespaces must differ, except in tests.

PARTS := core store net agent cli
# A mutant replaces the functions of the file that it changes.
ifneq ($(filter mutants,$(MAKECMDGOALS)),)
MUTATED := $(shell sed -n 's,^+++ b/,,p; s,^Source: ,,p' tests/mutants/*/*.patch)
endif
# One word for each object, "object:source:source:...".
OBJECTS := $(shell find $(PARTS) tests -name '*.cpp' \
  ! -path cli/main.cpp ! -path tests/main.cpp | LC_ALL=C sort | \
  awk $(GROUPS) -v apart='$(CATCHING) $(WITH_RAPIDJSON)' -v mutated='$(MUTATED)' \
    -v out=$(OUT) -f .make/groups.awk)
object_of = $(firstword $(subst :, ,$(1)))
sources_of = $(wordlist 2,999,$(subst :, ,$(1)))
# $(call objects,folders): all objects of them, and of folders below.
objects = $(foreach entry,$(call below,$(1),$(OBJECTS)), \
  $(OUT)/$(call object_of,$(entry)))

# $(call announce,text,sources) prints the number of a step and the time left.
# A step weighs as much as the words of its sources, and some more for their
# headers. A dry run counts the steps and adds up their weights.
PLAN = $(eval PLAN := $(shell $(MAKE) -n $(MAKEOVERRIDES) PLAN=none \
  $(MAKECMDGOALS) 2>/dev/null | awk '/^.make.progress.sh $(VARIANT) / \
  { ++steps; total += $$3 } END { print steps + 0, total + 0 }'; date +%s))$(PLAN)
JOBS_AT_ONCE = $(or $(patsubst -j%,%,$(lastword $(filter -j%,$(MAKEFLAGS)))),1)
STARTED :=
weight = $(shell echo $$((2000 + $(words $(foreach one,$(1),$(file <$(one)))))))
announce = .make/progress.sh $(VARIANT) $(call weight,$(2)) '$(1)' $(PLAN) \
  $(JOBS_AT_ONCE) $(STARTED)$(eval STARTED += $(call weight,$(2)))

# Precompiled headers, one for each profile. The digest beside it lets ccache
# compare a few bytes instead of 60 MB.
pch = $(if $(PCH_$(1)),$(OUT)/pch/$(1).h.gch)
$(PROFILES:%=$(OUT)/pch/%.h.gch): $(OUT)/pch/%.h.gch: $(FLAG_FILES) | $(DEPS)
	@mkdir -p $(@D)
	@printf '#include "%s"\n' $(PCH_$*) >$(@:.gch=)
	$(Q)$(HERE) $(COMPILER) $(CXXFLAGS) $(FLAGS_$*) $(PCH_OPTIONS) -MMD -MP -MF $@.d \
	  -x c++-header $(@:.gch=) -o $@
	@{ $(HERE) $(COMPILER) $(CXXFLAGS) $(FLAGS_$*) -E -x c++ $(@:.gch=); \
	  echo $(CXXFLAGS) $(FLAGS_$*); } | sha256sum >$@.sum

# $(call compiler,object): the command that compiles it, without its files.
compiler = $(CXX) $(CXXFLAGS) $(FLAGS_$(call profile,$(1))) \
  $(call extra_flags,$(1)) $(call lenient,$(1)) \
  $(patsubst %.gch,-include %,$(call pch,$(call profile,$(1))))
# Changed flags reach an object through its precompiled header.
prerequisites = $(or $(call pch,$(call profile,$(1))),$(FLAG_FILES))

# $(call group,object,sources)
define group
$(OUT)/$(1): $(2) $(OUT)/$(1:.o=.files) $(call prerequisites,$(1)) | $(DEPS)
	@$$(call announce,$(dir $(1)): $(words $(2)) files,$(2))
	@.make/group_source.sh $(2) >$$(@:.o=.cpp)
	$(Q)$(call compiler,$(1)) -MMD -MP -c $$(@:.o=.cpp) -o $$@
endef
$(foreach entry,$(OBJECTS),$(if $(findstring -,$(entry)), \
  $(eval $(call group,$(call object_of,$(entry)),$(call sources_of,$(entry))))))

# One file by itself.
.SECONDEXPANSION:
$(OUT)/%.o: %.cpp $$(call prerequisites,$$*.o) | $(DEPS)
	@mkdir -p $(@D)
	@$(call announce,$<,$<)
	$(Q)$(call compiler,$*.o) -MMD -MP -c $< -o $@

.PRECIOUS: $(OUT)/%.o
# A result from ccache names headers of the checkout that made it, which may be gone.
/%.h: ;
-include $(shell find $(OUT) -name '*.d' 2>/dev/null)

// SPDX-License-Identifier: MPL-2.0
#include "core/oci/seccomp.h"

#include <algorithm>

#include "core/base/json_members.h"

namespace core::oci {
namespace {

constexpr const char *kAllow = "SCMP_ACT_ALLOW", *kRefuse = "SCMP_ACT_ERRNO";
constexpr std::uint64_t kNamespaceFlags = 0x7e020000;  // all CLONE_NEW*
constexpr std::uint32_t kNotPermitted = 1, kNoSuchCall = 38;

struct SyscallArgument {
  std::uint64_t index = 0, value = 0, value_two = 0;
  std::string op;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("index", &SyscallArgument::index);
    visit("value", &SyscallArgument::value);
    visit("valueTwo", &SyscallArgument::value_two);
    visit("op", &SyscallArgument::op);
  }
};
struct RuleCondition {
  Texts caps, arches;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("caps", &RuleCondition::caps);
    visit("arches", &RuleCondition::arches);
  }
};
struct SyscallRule {
  Texts names;
  std::string action;
  std::optional<std::uint32_t> errno_ret = {};
  std::vector<SyscallArgument> args = {};
  std::string name = {};  // instead of `names`, in old profiles
  RuleCondition includes = {}, excludes = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("names", &SyscallRule::names);
    visit("action", &SyscallRule::action);
    visit("errnoRet", &SyscallRule::errno_ret);
    visit("args", &SyscallRule::args);
    visit("name", &SyscallRule::name);
    visit("includes", &SyscallRule::includes);
    visit("excludes", &SyscallRule::excludes);
  }
};
struct ArchitectureEntry {
  std::string architecture;
  Texts others;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("architecture", &ArchitectureEntry::architecture);
    visit("subArchitectures", &ArchitectureEntry::others);
  }
};
struct SeccompProfile {
  std::string action;
  std::optional<std::uint32_t> errno_ret;
  Texts architectures;
  std::vector<ArchitectureEntry> map;
  std::vector<SyscallRule> rules;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("defaultAction", &SeccompProfile::action);
    visit("defaultErrnoRet", &SeccompProfile::errno_ret);
    visit("architectures", &SeccompProfile::architectures);
    visit("archMap", &SeccompProfile::map);
    visit("syscalls", &SeccompProfile::rules);
  }
};

bool holds(const Texts& list, const std::string& word) { return std::ranges::find(list, word) != list.end(); }

bool applies(const SyscallRule& rule, const SeccompContext& context) {
  const auto granted = [&](const std::string& capability) { return holds(context.capabilities, capability); };
  return std::ranges::all_of(rule.includes.caps, granted) &&
         std::ranges::none_of(rule.excludes.caps, granted) &&
         (rule.includes.arches.empty() || holds(rule.includes.arches, context.architecture)) &&
         !holds(rule.excludes.arches, context.architecture);
}

void forget(std::vector<SyscallRule>& rules, const Texts& names) {
  for (auto& rule : rules) std::erase_if(rule.names, [&](const auto& name) { return holds(names, name); });
}

// Calls that Docker allows, and that Podman's profile denies or is too old to name.
void loosen(std::vector<SyscallRule>& rules, const Texts& capabilities) {
  Texts allowed = {"cachestat",  "fchmodat2", "futex_requeue", "futex_wait",           "futex_waitv",
                   "futex_wake", "mseal",     "io_pgetevents", "io_pgetevents_time64", "map_shadow_stack",
                   "vmsplice"};
  if (holds(capabilities, "CAP_BPF")) allowed.emplace_back("bpf");
  if (holds(capabilities, "CAP_PERFMON")) allowed.emplace_back("perf_event_open");
  forget(rules, allowed);
  rules.push_back({allowed, kAllow});
}

// The flags of clone3 are out of a filter's sight; libraries fall back to clone if it seems to be missing.
void tighten(std::vector<SyscallRule>& rules, bool administrator) {
  Texts denied = {"keyctl", "add_key", "request_key"};
  if (!administrator) denied.insert(denied.end(), {"unshare", "setns", "mount", "umount2", "pivot_root"});
  forget(rules, denied);
  rules.push_back({denied, kRefuse, kNotPermitted});
  if (administrator) return;
  forget(rules, {"clone", "clone3"});
  rules.push_back({{"clone"}, kAllow, {}, {{0, kNamespaceFlags, 0, "SCMP_CMP_MASKED_EQ"}}});
  rules.push_back({{"clone3"}, kRefuse, kNoSuchCall});
}

}  // namespace

Result<std::string> seccomp_for_runtime(std::string_view text, const SeccompContext& context) {
  auto profile = from_json<SeccompProfile>(text);
  if (!profile.ok()) return within("the seccomp profile", profile.error());
  if (profile->action.empty()) return invalid("the seccomp profile has no defaultAction");
  for (const auto& entry : profile->map)
    if (entry.architecture == (context.architecture == "arm64" ? "SCMP_ARCH_AARCH64" : "SCMP_ARCH_X86_64")) {
      profile->architectures = entry.others;
      profile->architectures.push_back(entry.architecture);
    }
  auto& rules = profile->rules;
  for (auto& rule : rules)
    if (!rule.name.empty()) rule.names.push_back(rule.name);
  if (context.as_docker) {
    loosen(rules, context.capabilities);
    tighten(rules, holds(context.capabilities, "CAP_SYS_ADMIN"));
  }
  // crun before 0.19 ignores defaultErrnoRet and answers EPERM, so a rule that repeats ENOSYS is needed.
  std::erase_if(rules, [&](const SyscallRule& rule) {
    return rule.names.empty() || !applies(rule, context) ||
           (rule.action == profile->action && rule.errno_ret == profile->errno_ret &&
            rule.errno_ret != kNoSuchCall);
  });
  if (profile->action == kRefuse && profile->errno_ret == kNoSuchCall &&
      std::ranges::none_of(rules, [](const SyscallRule& rule) { return holds(rule.names, "clone3"); }))
    rules.push_back({{"clone3"}, kRefuse, kNoSuchCall});

  json::Writer w;
  {
    JsonMembers out(w);
    out.add("defaultAction", profile->action)
        .add("defaultErrnoRet", profile->errno_ret)
        .add("architectures", profile->architectures);
    out.under("syscalls").begin_array();
    for (const auto& rule : rules)
      JsonMembers(w)
          .add("names", rule.names)
          .add("action", rule.action)
          .add("errnoRet", rule.errno_ret)
          .add("args", rule.args);
    w.end_array();
  }
  return w.take();
}

}  // namespace core::oci

// SPDX-License-Identifier: MPL-2.0
#include "core/acl/policy.h"

#include <algorithm>

#include "core/hcl/spec.h"

namespace core::acl {
namespace {

using hcl::BodyReader;
using hcl::Label;
using Names = std::span<const std::string_view>;

constexpr auto kReadJobs = std::to_array<std::string_view>(
    {"list-jobs", "parse-job", "read-job", "csi-list-volume", "csi-read-volume", "read-job-scaling",
     "list-scaling-policies", "read-scaling-policy", "host-volume-read"});
constexpr auto kWriteJobs = std::to_array<std::string_view>(
    {"scale-job", "submit-job", "dispatch-job", "read-logs", "read-fs", "alloc-exec", "alloc-lifecycle",
     "csi-mount-volume", "csi-write-volume", "submit-recommendation", "host-volume-create"});
constexpr auto kScaleJobs =
    std::to_array<std::string_view>({"list-scaling-policies", "read-scaling-policy", "read-job-scaling",
                                     "scale-job", "read-job", "submit-recommendation"});
constexpr auto kOperatorReads = std::to_array<std::string_view>({"license-read", "keyring-read"});
constexpr auto kOperatorWrites =
    std::to_array<std::string_view>({"snapshot-save", "keyring-rotate", "keyring-delete"});

constexpr auto kLevels = std::to_array<std::string_view>({"deny", "read", "write"});
constexpr auto kPluginLevels = std::to_array<std::string_view>({"deny", "read", "list"});
constexpr auto kNamespaceLevels = std::to_array<std::string_view>({"deny", "read", "write", "scale"});
constexpr auto kPoolCapabilities = std::to_array<std::string_view>({"deny", "delete", "read", "write"});
constexpr auto kVolumeCapabilities =
    std::to_array<std::string_view>({"deny", "mount-readonly", "mount-readwrite"});

bool among(Names names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

void add_words(Words& to, Names more) {
  for (const auto word : more)
    if (std::find(to.begin(), to.end(), word) == to.end()) to.emplace_back(word);
}

// The capabilities that a namespace's `policy` stands for, followed by those given one by one.
Words expanded(const std::string& policy, const Words& given) {
  Words out;
  if (policy == "deny") add_words(out, std::to_array<std::string_view>({"deny"}));
  if (policy == "read" || policy == "write") add_words(out, kReadJobs);
  if (policy == "write") add_words(out, kWriteJobs);
  if (policy == "scale") add_words(out, kScaleJobs);
  for (const auto& word : given) add_words(out, std::array<std::string_view, 1>{word});
  return out;
}

class PolicyReader {
 public:
  explicit PolicyReader(Policy& out) : out_(out) {}

  void read(BodyReader& in) {
    in.labelled("namespace", [&](const Label& label, BodyReader& block) { read_namespace(label, block); });
    in.labelled("node_pool", [&](const Label& label, BodyReader& block) {
      read_named(label, block, "node pool", kLevels, kPoolCapabilities, out_.node_pools);
    });
    in.labelled("host_volume", [&](const Label& label, BodyReader& block) {
      read_named(label, block, "host volume", kLevels, kVolumeCapabilities, out_.host_volumes);
    });
    level(in, "agent", kLevels, out_.agent);
    level(in, "node", kLevels, out_.node);
    in.block("operator", [&](BodyReader& block) { read_operator(block, out_.operators.emplace()); });
    level(in, "quota", kLevels, out_.quota);
    level(in, "plugin", kPluginLevels, out_.plugin);
  }

 private:
  static void check(BodyReader& in, std::string_view what, const std::string& word, Names known) {
    if (!among(known, word)) in.error(in.range(), "Invalid " + std::string(what) + " \"" + word + "\"");
  }

  static void level(BodyReader& in, std::string_view name, Names known, std::optional<LevelRule>& out) {
    in.block(name, [&](BodyReader& block) {
      auto& rule = out.emplace();
      block.attribute("policy", rule.policy);
      check(block, std::string(name) + " policy", rule.policy, known);
    });
  }

  static void read_operator(BodyReader& in, OperatorRule& rule) {
    in.attribute("policy", rule.policy);
    in.attribute("capabilities", rule.capabilities);
    if (!rule.policy.empty() || rule.capabilities.empty()) check(in, "operator policy", rule.policy, kLevels);
    constexpr auto kKnown = words(OperatorAct{});
    for (const auto& word : rule.capabilities) check(in, "operator capability", word, kKnown);
    if (rule.policy == "deny") add_words(rule.capabilities, std::to_array<std::string_view>({"deny"}));
    if (rule.policy == "read" || rule.policy == "write") add_words(rule.capabilities, kOperatorReads);
    if (rule.policy == "write") add_words(rule.capabilities, kOperatorWrites);
  }

  void read_namespace(const Label& label, BodyReader& in) {
    auto& rule = out_.namespaces.emplace_back();
    rule.name = label.text;
    Words capabilities;
    in.attribute("policy", rule.policy);
    in.attribute("capabilities", capabilities);
    if (!rule.policy.empty()) check(in, "namespace policy", rule.policy, kNamespaceLevels);
    constexpr auto kKnown = words(Capability{});
    for (const auto& word : capabilities) check(in, "namespace capability", word, kKnown);
    rule.capabilities = expanded(rule.policy, capabilities);
    in.block("variables", [&](BodyReader& block) { read_variables(block, rule.variables.emplace()); });
    if (rule.policy.empty() && capabilities.empty() && !rule.variables)
      in.error(in.range(), "Invalid namespace rule: it neither allows nor denies anything");
  }

  static void read_variables(BodyReader& in, VariableRules& out) {
    in.labelled("path", [&](const Label& label, BodyReader& block) {
      auto& rule = out.paths.emplace_back();
      rule.path = label.text;
      block.attribute("capabilities", rule.capabilities);
      constexpr auto kKnown = words(VariableAct{});
      for (const auto& word : rule.capabilities) check(block, "variable capability", word, kKnown);
      if (rule.capabilities.empty())
        block.error(block.range(), "Invalid variable path: it needs capabilities");
    });
  }

  static void read_named(const Label& label, BodyReader& in, const std::string& what, Names levels,
                         Names known, std::vector<NamedRule>& to) {
    auto& rule = to.emplace_back();
    rule.name = label.text;
    Words capabilities;
    in.attribute("policy", rule.policy);
    in.attribute("capabilities", capabilities);
    if (!rule.policy.empty()) check(in, what + " policy", rule.policy, levels);
    for (const auto& word : capabilities) check(in, what + " capability", word, known);
    const bool pool = what == "node pool", writes = rule.policy == "write";
    if (rule.policy == "deny") rule.capabilities.emplace_back("deny");
    if (pool && (rule.policy == "read" || writes)) rule.capabilities.emplace_back("read");
    if (pool && writes) rule.capabilities.insert(rule.capabilities.end(), {"delete", "write"});
    if (!pool && (rule.policy == "read" || writes)) rule.capabilities.emplace_back("mount-readonly");
    if (!pool && writes) rule.capabilities.emplace_back("mount-readwrite");
    for (const auto& word : capabilities) add_words(rule.capabilities, std::array<std::string_view, 1>{word});
    if (rule.capabilities.empty())
      in.error(in.range(), "Invalid " + what + " rule: it neither allows nor denies anything");
  }

  Policy& out_;
};

bool is_empty(const Policy& p) {
  return p.namespaces.empty() && p.node_pools.empty() && p.host_volumes.empty() && !p.agent && !p.node &&
         !p.operators && !p.quota && !p.plugin;
}

}  // namespace

Result<Policy> parse_policy(std::string_view text) {
  Policy out;
  TRY(hcl::read_spec(text, "policy", [&](BodyReader& in) { PolicyReader(out).read(in); }));
  if (is_empty(out)) return invalid("Invalid policy: it has no rules");
  return out;
}

}  // namespace core::acl

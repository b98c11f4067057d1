// SPDX-License-Identifier: MPL-2.0
#include "core/acl/rights.h"

#include <algorithm>
#include <utility>

#include "core/model/auth_method.h"
#include "core/model/variable.h"
#include "core/sched/text.h"

namespace core::acl {
namespace {

constexpr Capabilities kDenied = 1;  // bit 0, which is "deny" in every kind of rule
static_assert(kDenied == bit(Capability::deny));

constexpr std::array<std::string_view, 4> kPoolActs{"deny", "read", "write", "delete"};
constexpr std::array<std::string_view, 3> kMounts{"deny", "mount-readonly", "mount-readwrite"};

template <class Known>
Capabilities set_of(const Words& given, const Known& known) {
  Capabilities out = 0;
  for (std::size_t i = 0; i < known.size(); ++i)
    if (std::find(given.begin(), given.end(), known[i]) != given.end()) out |= Capabilities{1} << i;
  return out;
}

Capabilities allowed(Capabilities rule) { return (rule & kDenied) != 0 ? 0 : rule; }

// How many characters of the name the pattern's '*' match.
std::size_t covered(std::string_view pattern, std::string_view name) {
  const auto stars = static_cast<std::size_t>(std::count(pattern.begin(), pattern.end(), '*'));
  return name.size() + stars - pattern.size();
}

// The rule that applies to the name; null if there is none.
template <class Rules>
const typename Rules::mapped_type* rule_for(const Rules& rules, std::string_view name) {
  if (const auto exact = rules.find(name); exact != rules.end()) return &exact->second;
  const typename Rules::mapped_type* best = nullptr;
  std::size_t least = 0;
  for (const auto& [pattern, rule] : rules) {
    if (pattern.find('*') == std::string::npos || !sched::glob_match(pattern, name)) continue;
    const auto stands_for = covered(pattern, name);
    if (best == nullptr || stands_for < least) best = &rule, least = stands_for;
  }
  return best;
}

Capabilities allowed_in(const std::map<std::string, Capabilities, std::less<>>& rules,
                        std::string_view name) {
  const auto* rule = rule_for(rules, name);
  return rule == nullptr ? 0 : allowed(*rule);
}

}  // namespace

Rights Rights::management() {
  Rights out;
  out.manages_ = true;
  return out;
}

Rights Rights::of_task(model::Workload task) {
  Rights out;
  out.task_ = std::move(task);
  return out;
}

void Rights::Weighed::add(const std::optional<LevelRule>& rule) {
  if (!rule) return;
  denied = denied || rule->policy == "deny";
  level = std::max(level, rule->policy == "write"  ? Level::write
                          : rule->policy == "read" ? Level::read
                          : rule->policy == "list" ? Level::list
                                                   : Level::none);
}

void Rights::add(const Policy& policy) {
  for (const auto& rule : policy.namespaces) {
    namespaces_[rule.name] |= set_of(rule.capabilities, words(Capability{}));
    if (!rule.variables) continue;
    for (const auto& path : rule.variables->paths) {
      // Unlike other rules: if several policies name the same path, a denial in one does not cancel what
      // another allows.
      const auto acts = set_of(path.capabilities, words(VariableAct{}));
      variables_[rule.name][path.path] |= allowed(acts);
    }
  }
  for (const auto& rule : policy.node_pools) pools_[rule.name] |= set_of(rule.capabilities, kPoolActs);
  for (const auto& rule : policy.host_volumes) volumes_[rule.name] |= set_of(rule.capabilities, kMounts);
  agent_.add(policy.agent);
  node_.add(policy.node);
  operator_.add(policy.operators);
  quota_.add(policy.quota);
  plugin_.add(policy.plugin);
}

bool Rights::may(std::string_view ns, Capabilities any_of) const {
  return manages_ || (allowed_in(namespaces_, ns) & any_of) != 0;
}

bool Rights::may_somewhere(Capabilities any_of) const {
  return manages_ || std::any_of(namespaces_.begin(), namespaces_.end(),
                                 [&](const auto& rule) { return (allowed(rule.second) & any_of) != 0; });
}

bool Rights::knows(std::string_view ns) const {
  if (manages_ || allowed_in(namespaces_, ns) != 0 || (task_ && task_->ns == ns)) return true;
  const auto* variables = rule_for(variables_, ns);
  return variables != nullptr &&
         std::any_of(variables->begin(), variables->end(), [](const auto& rule) { return rule.second != 0; });
}

bool Rights::pool(std::string_view name, PoolAct act) const {
  const auto wanted = Capabilities{2} << static_cast<unsigned>(act);
  return manages_ || (allowed_in(pools_, name) & wanted) != 0;
}

bool Rights::volume(std::string_view name, bool read_only) const {
  constexpr Capabilities kReadOnly = 2, kReadWrite = 4;
  return manages_ || (allowed_in(volumes_, name) & (read_only ? kReadOnly | kReadWrite : kReadWrite)) != 0;
}

// The right to read includes the right to list. Only a rule with the exact path takes a task's own variable
// from it.
bool Rights::variable(std::string_view ns, std::string_view path, VariableAct act) const {
  if (manages_ || path.starts_with(model::kAuthSecrets)) return manages_;
  const auto one = [](VariableAct which) { return Capabilities{1} << static_cast<unsigned>(which); };
  const auto wanted = one(act) | (act == VariableAct::list ? one(VariableAct::read) : 0);
  const auto* rules = rule_for(variables_, ns);
  const bool own =
      task_ && task_->ns == ns && task_->owns_variable(path) && (wanted & one(VariableAct::read)) != 0;
  if (own && (rules == nullptr || !rules->contains(path))) return true;
  return rules != nullptr && (allowed_in(*rules, path) & wanted) != 0;
}

Result<std::string> listable_variables(const Rights& rights, std::string_view json) {
  TRY(auto all, from_json<std::vector<model::VariableMeta>>(json, {.bytes = json.size()}));
  std::erase_if(all, [&](const auto& one) { return !rights.variable(one.ns, one.path, VariableAct::list); });
  return all.empty() ? std::string("[]") : to_json(all);
}

}  // namespace core::acl

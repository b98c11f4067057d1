// SPDX-License-Identifier: MPL-2.0
#include "core/acl/rights.h"

#include <algorithm>
#include <utility>

#include "core/model/access/auth_method.h"
#include "core/model/access/variable.h"
#include "core/sched/rules/text.h"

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

// The characters of a pattern that are not '*'. The more there are, the closer it matches.
std::size_t literal_size(std::string_view pattern) {
  return pattern.size() - static_cast<std::size_t>(std::count(pattern.begin(), pattern.end(), '*'));
}

bool is_pattern(std::string_view name) { return name.find('*') != name.npos; }

// The capabilities of the rule that applies to the name.
Capabilities allowed_in(const std::map<std::string, Capabilities, std::less<>>& rules,
                        std::string_view name) {
  if (const auto exact = rules.find(name); exact != rules.end()) return allowed(exact->second);
  Capabilities best = 0;
  std::size_t most = 0;
  for (const auto& [pattern, rule] : rules)
    if (is_pattern(pattern) && literal_size(pattern) >= most && sched::glob_match(pattern, name))
      best = rule, most = literal_size(pattern);
  return allowed(best);
}

std::string variable_key(std::string_view ns, std::string_view path) {
  return std::string(ns).append(1, '\0').append(path);
}

template <class Act>
constexpr Capabilities bit_of(Act act) {
  return Capabilities{1} << static_cast<unsigned>(act);
}
// The right to read includes the right to list.
constexpr Capabilities kLists = bit_of(VariableAct::list) | bit_of(VariableAct::read);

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

void Rights::Weighed::add(std::string_view policy) {
  denied = denied || policy == "deny";
  level = std::max(level, policy == "write"  ? Level::write
                          : policy == "read" ? Level::read
                          : policy == "list" ? Level::list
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
      variables_[variable_key(rule.name, path.path)] |= allowed(acts);
    }
  }
  for (const auto& rule : policy.node_pools) pools_[rule.name] |= set_of(rule.capabilities, kPoolActs);
  for (const auto& rule : policy.host_volumes) volumes_[rule.name] |= set_of(rule.capabilities, kMounts);
  if (policy.agent) agent_.add(policy.agent->policy);
  if (policy.node) node_.add(policy.node->policy);
  if (policy.quota) quota_.add(policy.quota->policy);
  if (policy.plugin) plugin_.add(policy.plugin->policy);
  if (!policy.operators) return;
  operator_.add(policy.operators->policy);
  operator_acts_ |= set_of(policy.operators->capabilities, words(OperatorAct{}));
}

bool Rights::operators(OperatorAct act) const {
  return operators(Level::write) || (allowed(operator_acts_) & bit_of(act)) != 0;
}

bool Rights::may(std::string_view ns, Capabilities any_of) const {
  return manages_ || (allowed_in(namespaces_, ns) & any_of) != 0;
}

bool Rights::may_somewhere(Capabilities any_of) const {
  return manages_ || std::any_of(namespaces_.begin(), namespaces_.end(),
                                 [&](const auto& rule) { return (allowed(rule.second) & any_of) != 0; });
}

bool Rights::has_pool_rule() const {
  return manages_ || std::any_of(pools_.begin(), pools_.end(),
                                 [](const auto& rule) { return allowed(rule.second) != 0; });
}

bool Rights::pool(std::string_view name, PoolAct act) const {
  const auto wanted = Capabilities{2} << static_cast<unsigned>(act);
  return manages_ || (allowed_in(pools_, name) & wanted) != 0;
}

bool Rights::volume(std::string_view name, bool read_only) const {
  constexpr Capabilities kReadOnly = 2, kReadWrite = 4;
  return manages_ || (allowed_in(volumes_, name) & (read_only ? kReadOnly | kReadWrite : kReadWrite)) != 0;
}

// Only a rule with the exact namespace and path takes a task's own variable from it.
bool Rights::variable(std::string_view ns, std::string_view path, VariableAct act) const {
  if (manages_ || path.starts_with(model::kAuthSecrets)) return manages_;
  const auto wanted = act == VariableAct::list ? kLists : bit_of(act);
  const auto key = variable_key(ns, path);
  const bool own = task_ && task_->ns == ns && task_->owns_variable(path) && (wanted & kLists) != 0;
  return (own && !variables_.contains(key)) || (allowed_in(variables_, key) & wanted) != 0;
}

std::vector<ListingRule> Rights::listing_rules() const {
  std::vector<ListingRule> out{
      {.ns = "*", .path = std::string(model::kAuthSecrets) + "*", .patterns = true, .allows = false}};
  std::vector<ListingRule> patterns;
  for (auto rule = variables_.rbegin(); rule != variables_.rend(); ++rule) {
    const auto& key = rule->first;
    const auto middle = key.find('\0');
    (is_pattern(key) ? patterns : out)
        .push_back(
            {key.substr(0, middle), key.substr(middle + 1), is_pattern(key), (rule->second & kLists) != 0});
  }
  if (task_) {
    std::string path = "nomad";
    for (const auto& part : {std::string("jobs"), task_->job, task_->group, task_->task})
      out.push_back({.ns = task_->ns, .path = path += "/" + part, .patterns = false, .allows = true});
  }
  std::stable_sort(patterns.begin(), patterns.end(), [](const ListingRule& a, const ListingRule& b) {
    return literal_size(a.ns) + literal_size(a.path) > literal_size(b.ns) + literal_size(b.path);
  });
  out.insert(out.end(), patterns.begin(), patterns.end());
  return out;
}

bool Rights::has_variable_rule(std::string_view ns) const {
  return manages_ || std::any_of(variables_.begin(), variables_.end(), [&](const auto& rule) {
           const auto pattern = std::string_view(rule.first).substr(0, rule.first.find('\0'));
           return ns == "*" || sched::glob_match(pattern, ns);
         });
}

Result<std::string> listable_variables(const Rights& rights, std::string_view json) {
  TRY(auto all, from_json<std::vector<model::VariableMeta>>(json, {.bytes = json.size()}));
  std::erase_if(all, [&](const auto& one) { return !rights.variable(one.ns, one.path, VariableAct::list); });
  return all.empty() ? std::string("[]") : to_json(all);
}

}  // namespace core::acl

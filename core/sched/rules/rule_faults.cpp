// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rules/rule_faults.h"

#include "core/sched/rules/regex.h"
#include "core/sched/rules/target.h"
#include "core/sched/rules/version.h"

namespace core::sched {
namespace {

// Empty if the value parses.
std::string operand_fault(const std::string& operand, const std::string& value) {
  if (operand == "regexp" && !Regex(value).valid())
    return "Regular expression failed to compile: " + quoted(value);
  if (operand == "version" && !VersionConstraint::parse(value, VersionRule::loose))
    return "Version constraint is invalid: " + quoted(value);
  if (operand == "semver" && !VersionConstraint::parse(value, VersionRule::semver))
    return "Semver constraint is invalid: " + quoted(value);
  return {};
}

// `rules_of` returns the constraints or the affinities of a job, a group or a task.
template <class RulesOf>
std::vector<std::string> rule_faults(const model::Job& job, RulesOf rules_of) {
  std::vector<std::string> out;
  const auto look = [&](const auto& owner) {
    for (const auto& rule : *rules_of(owner))
      if (auto fault = operand_fault(rule.operand, rule.rtarget);
          !fault.empty() && Target(rule.rtarget).plain())
        out.push_back(std::move(fault));
  };
  look(job);
  for (const auto& group : job.groups) {
    look(group);
    for (const auto& task : group.tasks) look(task);
  }
  return out;
}

}  // namespace

std::vector<std::string> constraint_faults(const model::Job& job) {
  return rule_faults(job, [](const auto& owner) { return &owner.constraints; });
}

std::vector<std::string> affinity_faults(const model::Job& job) {
  return rule_faults(job, [](const auto& owner) { return &owner.affinities; });
}

std::vector<std::string> job_faults(const model::Job& job) {
  const auto errors = model::validate(job);
  return errors.empty() ? constraint_faults(job) : errors;
}

}  // namespace core::sched

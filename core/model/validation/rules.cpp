// SPDX-License-Identifier: MPL-2.0
// Rules for constraints, affinities, spreads, and the restart and reschedule policies. Regular expressions
// and versions are not parsed here: see core/sched/rules/rule_faults.h.
#include <algorithm>
#include <array>
#include <set>

#include "core/base/text/integer.h"

#include "core/base/limits.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

constexpr std::array<std::string_view, 9> kComparisons = {"=", "==", "is", "!=", "not", "<", "<=", ">", ">="};
constexpr std::array<std::string_view, 3> kSetOperands = {"set_contains", "set_contains_all",
                                                          "set_contains_any"};

template <std::size_t N>
bool is_one_of(std::string_view word, const std::array<std::string_view, N>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

void check_distinct_property(const Constraint& c, Faults& faults) {
  if (c.rtarget.empty()) return;
  const auto allowed = parse_integer<std::uint64_t>(c.rtarget);
  if (!allowed)
    faults.add("Failed to convert RTarget " + quoted(c.rtarget) +
               " to uint64: the value of a distinct_property constraint must be a whole number");
  else if (*allowed < 1)
    faults.add(
        "Distinct Property must have an allowed count of 1 or greater: 0 < 1; set the constraint's value to "
        "at least 1");
}

// `kind` is "constraint type" or "affinity operator".
template <class Rule>
void check_operand(const Rule& rule, const std::string& kind, Faults& faults) {
  const auto& operand = rule.operand;
  if (is_one_of(operand, kSetOperands)) {
    if (rule.rtarget.empty())
      faults.add("Set contains constraint requires an RTarget: set \"value\" to a comma-separated list");
  } else if (is_one_of(operand, kComparisons) || operand == "regexp" || operand == "version" ||
             operand == "semver") {
    if (rule.rtarget.empty())
      faults.add("Operator " + quoted(operand) + " requires an RTarget: set \"value\"");
  } else if (operand == "is_set" || operand == "is_not_set") {
    if (!rule.rtarget.empty())
      faults.add("Operator " + quoted(operand) + " does not support an RTarget: remove \"value\"");
  } else {
    faults.add("Unknown " + kind + " " + quoted(operand));
  }
}

void check_constraint(const Constraint& c, Faults& faults) {
  if (c.operand == "distinct_hosts") return;
  if (c.operand == "distinct_property")
    check_distinct_property(c, faults);
  else
    check_operand(c, "constraint type", faults);
  if (c.ltarget.empty()) faults.add("No LTarget provided but is required by constraint: set \"attribute\"");
}

void check_affinity(const Affinity& a, Faults& faults) {
  check_operand(a, "affinity operator", faults);
  if (a.ltarget.empty()) faults.add("No LTarget provided but is required: set \"attribute\"");
  if (a.weight == 0) faults.add("Affinity weight cannot be zero");
  if (a.weight < -100 || a.weight > 100) faults.add("Affinity weight must be within the range [-100,100]");
}

void check_spread(const Spread& s, Faults& faults) {
  if (s.attribute.empty()) faults.add("Missing spread attribute");
  if (s.weight < 0 || s.weight > 100) faults.add("Spread stanza must have a positive weight from 0 to 100");
  std::set<std::string_view> seen;
  std::int64_t sum = 0;
  for (const auto& target : s.targets) {
    if (!seen.insert(target.value).second)
      faults.add("Spread target value " + quoted(target.value) + " already defined");
    if (target.percent < 0 || target.percent > 100)
      return faults.add("Spread target percentage for value " + quoted(target.value) +
                        " must be between 0 and 100");
    sum += target.percent;
  }
  if (sum > 100)
    faults.add("Sum of spread target percentages must not be greater than 100%; got " + std::to_string(sum) +
               "%");
}

// The number of consecutive delays that fit into the interval. REQUIRES: valid delay and function.
std::int64_t possible_attempts(const ReschedulePolicy& p) {
  Duration left = *p.interval, delay = *p.delay, before{};
  std::int64_t attempts = 0;
  const bool constant = *p.delay_function == DelayFunction::constant;
  while (!constant && delay < *p.max_delay && delay <= left) {  // reaches max_delay within a few dozen steps
    left -= delay;
    ++attempts;
    const auto next = *p.delay_function == DelayFunction::exponential ? delay * 2 : delay + before;
    before = delay;
    delay = std::min(next, *p.max_delay);
  }
  return attempts + left / delay;
}

void check_attempts_fit(const ReschedulePolicy& p, Faults& faults) {
  const auto possible = possible_attempts(p);
  if (possible >= *p.attempts) return;
  auto text = "Nomad can only make " + std::to_string(possible) + " attempts in " +
              format_duration(*p.interval) + " with initial delay " + format_duration(*p.delay);
  if (*p.delay_function != DelayFunction::constant)
    text += ", delay function " + quoted(*p.delay_function) + " and delay ceiling " +
            format_duration(*p.max_delay);
  faults.add(text + "; in the reschedule block, raise interval, or lower attempts or delay");
}

}  // namespace

void check_constraints(const std::vector<Constraint>& constraints, Faults& faults) {
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    Faults inner;
    check_constraint(constraints[i], inner);
    faults.add_nested("Constraint " + std::to_string(i + 1), inner);
  }
}

void check_affinities(const std::vector<Affinity>& affinities, Faults& faults) {
  for (std::size_t i = 0; i < affinities.size(); ++i) {
    Faults inner;
    check_affinity(affinities[i], inner);
    faults.add_nested("Affinity " + std::to_string(i + 1), inner);
  }
}

void check_spreads(const std::vector<Spread>& spreads, Faults& faults) {
  for (std::size_t i = 0; i < spreads.size(); ++i) {
    Faults inner;
    check_spread(spreads[i], inner);
    faults.add_nested("Spread " + std::to_string(i + 1), inner);
  }
}

void check_restart(const RestartPolicy& p, Faults& faults, bool of_task) {
  const auto attempts = p.attempts.value_or(0);
  const auto interval = p.interval.value_or(Duration{}), delay = p.delay.value_or(Duration{});
  const auto mode = p.mode.value_or("");
  if (!mode.known()) faults.add("Unsupported restart mode: " + quoted(mode) + "; use \"fail\" or \"delay\"");
  if (attempts < 0) faults.add("Restart attempts can't be negative");
  if (p.unhealthy_after < 0) faults.add("unhealthy_after in the restart block must not be negative");
  if (attempts == 0 && mode != RestartMode::fail)
    faults.add("Restart policy " + quoted(mode) +
               " with 0 attempts is ambiguous: set mode = \"fail\" in the restart block, or raise attempts");
  if (interval < limits::kRestartIntervalMin)
    faults.add("Interval can not be less than " + format_duration(limits::kRestartIntervalMin) + " (got " +
               format_duration(interval) + "); raise interval in the restart block");
  if (delay < Duration::zero())
    faults.add("Restart delay can't be negative");
  else if (!of_task && attempts > 0 && delay > interval / attempts)
    faults.add("Nomad can't restart the TaskGroup " + std::to_string(attempts) + " times in an interval of " +
               format_duration(interval) + " with a delay of " + format_duration(delay) +
               "; in the restart block, raise interval, or lower attempts or delay");
}

void check_reschedule(const ReschedulePolicy& p, Faults& faults) {
  if (*p.attempts == 0 && !*p.unlimited) return;  // never rescheduled: the other members have no effect
  if (*p.attempts < 0) return faults.add("Reschedule attempts can't be negative");
  const auto& function = *p.delay_function;
  const bool constant = function == DelayFunction::constant;
  const auto before = faults.list.size();
  if (*p.delay < limits::kRescheduleDelayMin)
    faults.add("Delay cannot be less than " + format_duration(limits::kRescheduleDelayMin) + " (got " +
               format_duration(*p.delay) + "); raise delay in the reschedule block");
  if (!function.known())
    faults.add("Invalid delay function " + quoted(function) +
               ", must be one of [\"constant\" \"exponential\" \"fibonacci\"]; correct delay_function in the "
               "reschedule block");
  if (!constant && *p.max_delay < *p.delay)
    faults.add("Max Delay cannot be less than Delay " + format_duration(*p.delay) + " (got " +
               format_duration(*p.max_delay) + "); raise max_delay in the reschedule block");
  if (*p.unlimited) {
    if (*p.attempts > 0)
      faults.add(
          "If Attempts >0, Unlimited cannot also be set to true; in the reschedule block, set unlimited = "
          "false or attempts = 0");
    return;
  }
  if (*p.interval <= Duration::zero())
    faults.add("Interval must be a non zero value if Attempts > 0; set interval in the reschedule block");
  else if (*p.interval < limits::kRescheduleIntervalMin)
    faults.add("Interval cannot be less than " + format_duration(limits::kRescheduleIntervalMin) + " (got " +
               format_duration(*p.interval) + "); raise interval in the reschedule block");
  if (faults.list.size() == before) check_attempts_fit(p, faults);
}

}  // namespace core::model

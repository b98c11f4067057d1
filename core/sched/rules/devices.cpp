// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rules/devices.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <utility>

#include "core/base/containers/string_map.h"
#include "core/sched/rules/text.h"

namespace core::sched {
namespace {

constexpr std::string_view kOpen = "${device.";

// Predicates are evaluated on nodes. So a group of devices becomes a node that has only their attributes, and
// "${device.attr.memory}" becomes "${attr.device.attr.memory}".
std::string as_attribute(const std::string& target) {
  if (target.starts_with(kOpen)) return "${attr.device." + target.substr(kOpen.size());
  return in_base_unit(target);
}

template <class Rule>
Predicate predicate_of(const Rule& rule) {
  return {as_attribute(rule.ltarget), rule.operand, as_attribute(rule.rtarget)};
}

model::Node as_node(const model::DeviceGroup& group) {
  std::map<std::string, std::string> out{
      {"device.vendor", group.vendor}, {"device.type", group.type}, {"device.model", group.name}};
  std::string ids;
  for (const auto& device : group.devices) ids += (ids.empty() ? "" : ",") + device.id;
  out["device.ids"] = ids;
  for (const auto& [name, value] : group.attributes) out["device.attr." + name] = in_base_unit(value);
  model::Node node;
  node.attributes = model::StringMap(out);
  return node;
}

}  // namespace

std::string in_base_unit(std::string_view quantity) {
  static constexpr std::pair<std::string_view, double> kUnits[] = {
      {"B", 1},      {"kB", 1e3},   {"KB", 1e3},     {"MB", 1e6},     {"GB", 1e9},     {"TB", 1e12},
      {"KiB", 1024}, {"kiB", 1024}, {"MiB", 0x1p20}, {"GiB", 0x1p30}, {"TiB", 0x1p40}, {"Hz", 1},
      {"MHz", 1e6},  {"GHz", 1e9},  {"mW", 1e-3},    {"W", 1},        {"kW", 1e3}};
  const auto end = std::min(quantity.find_first_not_of("0123456789."), quantity.size());
  const auto number = parse_number(quantity.substr(0, end));
  auto unit = quantity.substr(end);
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  const bool a_second = unit.ends_with("/s");
  if (a_second) unit.remove_suffix(2);
  for (const auto& [name, factor] : kUnits)
    if (number && unit == name) {
      const auto value = *number * factor;
      const bool whole = value == std::floor(value) && value < 0x1p63;
      return whole ? std::to_string(static_cast<std::int64_t>(value)) : std::to_string(value);
    }
  return std::string(quantity);
}

DeviceMatcher::DeviceMatcher(const model::DeviceRequest& request)
    : name_(request.name), count_(request.count) {
  for (const auto& rule : request.constraints) rules_.push_back(predicate_of(rule));
  for (const auto& rule : request.affinities) preferences_.push_back({predicate_of(rule), rule.weight});
}

bool DeviceMatcher::accepts(const model::DeviceGroup& group) const {
  if (!model::is_named(group, name_)) return false;
  if (rules_.empty()) return true;
  const auto node = as_node(group);
  return std::all_of(rules_.begin(), rules_.end(), [&](const auto& rule) { return rule.holds(node); });
}

double DeviceMatcher::score(const model::DeviceGroup& group) const {
  if (preferences_.empty()) return 0;
  const auto node = as_node(group);
  double sum = 0, weights = 0;
  for (const auto& preference : preferences_) {
    weights += static_cast<double>(std::abs(preference.weight));
    if (preference.predicate.holds(node)) sum += static_cast<double>(preference.weight);
  }
  return weights == 0 ? 0 : sum / weights;
}

}  // namespace core::sched

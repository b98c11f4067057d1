// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/device.h"

namespace core::model {

Result<std::vector<DeviceRequest>> device_requests(const Resources& resources) {
  std::vector<DeviceRequest> out;
  if (!resources.devices.filled()) return out;
  TRY(const auto document, json::parse(resources.devices.text));
  TRY(core::decode(document.root(), out));
  // canonicalize() does not reach these rules, which are kept as JSON.
  const auto set_operands = [](auto& rules) {
    for (auto& rule : rules)
      if (rule.operand.empty()) rule.operand = "=";
  };
  for (auto& request : out) {
    set_operands(request.constraints);
    set_operands(request.affinities);
  }
  return out;
}

// A device's name may contain slashes: only the first two separate vendor, type and name.
bool is_named(const DeviceGroup& group, std::string_view name) {
  const auto first = name.find('/');
  if (first == std::string_view::npos) return name == group.type;
  if (name.substr(0, first) != group.vendor) return false;
  const auto rest = name.substr(first + 1);
  const auto second = rest.find('/');
  if (second == std::string_view::npos) return rest == group.type;
  return rest.substr(0, second) == group.type && rest.substr(second + 1) == group.name;
}

}  // namespace core::model

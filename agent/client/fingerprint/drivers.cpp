// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/fingerprint.h"

namespace agent::client {

void fingerprint_drivers(const std::vector<Driver*>& drivers, core::WallTime now, Fingerprint& out) {
  for (auto* driver : drivers) {
    auto info = driver->fingerprint();
    info.update_time = {now};
    if (info.detected && info.healthy)
      for (const auto& [name, value] : info.attributes) out.attributes[name] = value;
    out.drivers.insert_or_assign(std::string(driver->name()), std::move(info));
  }
}

void renew_driver(Driver& driver, core::WallTime now, core::model::Node& node) {
  auto info = driver.fingerprint();
  info.update_time = {now};
  auto attributes = node.attributes.to_map();
  const auto own = "driver." + std::string(driver.name());
  std::erase_if(attributes, [&](const auto& attribute) {
    return attribute.first == own || attribute.first.starts_with(own + ".");
  });
  if (info.detected && info.healthy) attributes.insert(info.attributes.begin(), info.attributes.end());
  node.attributes = core::model::StringMap(attributes);
  node.drivers.change([&](core::model::Drivers& drivers) {
    drivers.insert_or_assign(std::string(driver.name()), std::move(info));
  });
}

}  // namespace agent::client

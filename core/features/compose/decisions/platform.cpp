// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/platform.h"

#include <algorithm>

#include "core/base/text/ascii.h"

namespace core::compose {

std::string build_platform(const Node& service, const std::vector<NodeFacts>& nodes, const std::string& own) {
  if (!service["platform"].text.empty()) return service["platform"].text;
  std::set<std::string, std::less<>> architectures;
  for (const auto& node : nodes)
    for (const char* driver : {"driver.docker", "driver.podman", "driver.oci"})
      if (node.attributes.contains(driver) && node.attributes.contains("cpu.arch"))
        architectures.insert(node.attributes.at("cpu.arch"));
  const auto& listed = service["build"]["platforms"].children;
  std::string suiting;
  for (const auto& platform : listed)
    if (const auto parts = ascii::split(platform.text, '/');
        parts.size() > 1 && architectures.contains(parts[1]) && (suiting.empty() || parts[1] == own))
      suiting = platform.text;
  if (!listed.empty() || architectures.empty() || architectures.contains(own)) return suiting;
  return "linux/" + *architectures.begin();
}

}  // namespace core::compose

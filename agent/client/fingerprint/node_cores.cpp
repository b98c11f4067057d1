// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/node_cores.h"

#include <algorithm>

namespace agent::client {

using core::model::CoreSet;

CoreSet offer_cores(const config::Client& client, const std::string& found, core::model::Node& node) {
  const auto set = [](const std::string& text) {
    auto parsed = CoreSet::parse(text);
    return parsed.ok() ? std::move(parsed).value() : CoreSet();
  };
  const auto all = set(found), kept = set(client.reserved.cores);
  const auto usable = all.without(kept);
  // The cpu share of the reserved cores is not available to tasks either.
  const auto worth = static_cast<std::int64_t>(all.size() - usable.size()) * core::model::core_mhz(node);
  node.reserved.cpu = std::max(node.reserved.cpu, worth);
  node.cores =
      client.reservable_cores.empty() ? usable : usable.without(usable.without(set(client.reservable_cores)));
  return usable;
}

}  // namespace agent::client

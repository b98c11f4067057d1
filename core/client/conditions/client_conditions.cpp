// SPDX-License-Identifier: MPL-2.0
// The part of Client that sends conditions again once the servers can store them.
#include "core/client/client.h"

namespace core::client {

// Below kLevel4 the servers accept a report and drop its conditions.
void Client::follow_level(FeatureLevel level) {
  if (std::exchange(servers_level_, level) >= kLevel4 || level < kLevel4) return;
  for (const auto& [id, runner] : allocs_)
    runner.each_task([this, &id = id](const std::string&, const model::TaskState& state) {
      if (state.conditions.empty()) return;
      reports_.doubt(id);
      touch(id);
    });
}

}  // namespace core::client

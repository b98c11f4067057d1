// SPDX-License-Identifier: MPL-2.0
// The parts of Client and AllocRunner that report a group's place in the cluster network, and end its
// draining.
#include "core/base/limits/cluster_names.h"
#include "core/client/client.h"
#include "core/client/feature_table.h"
#include "core/model/alloc/stopping/stop_time.h"

namespace core::client {

void Client::on(const NetworkReported& in, Now now, Output& out) {
  auto* runner = find(in.alloc);
  if (runner == nullptr || runner->done()) return;
  runner->on_network(in, now, out.save.then);
  if (in.again) reports_.doubt(in.alloc);
  touch(in.alloc);
}

void AllocRunner::on_network(const NetworkReported& in, Now now, std::vector<Action>& then) {
  auto* first = first_task();
  if (first == nullptr) return;
  auto presence = first->state().network.value_or(model::ClusterPresence{});
  for (const auto& refusal : in.refusals)
    if (std::ranges::find(presence.refusals, refusal) == presence.refusals.end())
      first->on_remark({first->id(), "Network", "In the cluster network, " + refusal.text}, now);
  presence.address = in.address;
  presence.refusals = in.refusals;
  if (!in.address.empty()) first->report(&model::TaskState::network, std::optional(presence));
  if (!in.drained || drained_) return;
  const auto longest = stop_delay();
  drained_ = true;
  if (stop_from_) *stop_from_ -= longest - stop_delay();
  settle(now, then);
}

void AllocRunner::report_services(const std::vector<std::string>& names) {
  auto* first = first_task();
  if (first == nullptr || (names.empty() && !first->state().network)) return;
  auto presence = first->state().network.value_or(model::ClusterPresence{});
  presence.services = names;
  first->report(&model::TaskState::network, std::optional(presence));
}

Duration AllocRunner::stop_delay() const {
  constexpr Duration kProxiesLearn = 5s;
  bool drains = false;
  each_table(&Feature::client, [&](const FeatureTable& table) {
    drains = drains || (table.drains_requests != nullptr && table.drains_requests(*alloc_));
  });
  if (drains)
    return std::max<Duration>(group()->shutdown_delay.value_or(kProxiesLearn),
                              drained_ ? 0s : limits::kRoutedDrainMax);
  return drained_ ? group()->shutdown_delay.value_or(0s) : model::longest_stop_delay(*group());
}

}  // namespace core::client

// SPDX-License-Identifier: MPL-2.0
// Lets a stopping instance answer the requests that the ingress has sent to it. This is for groups outside
// the cluster network; Names drains those in it.
#pragma once

#include <set>

#include "core/base/containers/deadlines.h"
#include "core/client/io.h"

namespace core::client::names {

// Whether the allocation's stop waits for the requests of the ingress, in any network.
bool drains_for_ingress(const model::Allocation& alloc);
// The allocation's ports in the host's network. Unset if its group has a network of its own.
std::optional<std::set<std::int64_t>> ports_on_host(const model::Allocation& alloc);

class RoutedDrains {
 public:
  // `stopping` is null unless the allocation is to stop, and has not ended.
  void see(const AllocId& id, const model::AllocPtr& stopping, Instant now);
  // The groups whose connections are to be read; is_drained() takes each answer.
  std::vector<AllocId> take_due(Instant now) { return looks_.take_due(now); }
  bool is_drained(const AllocId& id, bool busy, Instant now);
  std::optional<Instant> next_look() const { return looks_.next(); }

 private:
  std::set<AllocId> stopping_;
  Deadlines<AllocId> looks_;
};

}  // namespace core::client::names

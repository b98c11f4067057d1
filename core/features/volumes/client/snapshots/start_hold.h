// SPDX-License-Identifier: MPL-2.0
// The step function that holds the first start of a task until the snapshots before its job's deployment are
// taken. A migration may run on another node than its database, so the servers are asked.
#pragma once

#include <map>
#include <variant>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/features/volumes/client/reconcile.h"

namespace core::client::snapshots {

class StartHold {
 public:
  // Answered by NodeOrders that are no older than the request.
  struct AskServers {};
  using Replied = Reply<std::variant<model::NodeOrders>>;
  // A task of the allocation is about to start for the first time.
  struct Starting {
    model::AllocPtr alloc;
  };
  using Input = std::variant<volumes::Orders, Starting, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<AskServers> calls;
  };

  StartHold() = default;
  StartHold(const StartHold&) = delete;
  StartHold& operator=(const StartHold&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

  // For StartStep::standby. Ask again after each step.
  bool may_start(const model::Allocation& alloc) const { return !held_.contains(alloc.job_key()); }

 private:
  bool has_snapshots(const model::Job& job) const;
  void on(const volumes::Orders& orders) { orders_ = orders; }
  void on(const Starting& in);
  void on(const Replied& in);
  void on(const Woke&);

  Instant now_;
  volumes::Orders orders_;
  std::map<model::JobKey, Instant> held_;  // until then at the latest
  Outbox<AskServers> outbox_;
  Waits<model::JobKey, AskServers> waits_{outbox_};
};

}  // namespace core::client::snapshots

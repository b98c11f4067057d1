// SPDX-License-Identifier: MPL-2.0
// Reports to the servers: the newest state of each allocation that changed, sent in batches, one batch at a
// time, and kept until a server has accepted it. Schedulers and users wait for a new status, so it is sent
// at once, or soon after the previous batch. An update with nothing but new task events waits a little, so
// that more fit into one batch.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/base/rng.h"
#include "core/client/io.h"

namespace core::client {

class Reports {
 public:
  explicit Reports(Rng rng) : rng_(rng) {}

  // Replaces the update that was waiting for the same allocation. What the servers already know is not sent
  // again.
  void put(model::AllocClientUpdate update, Now now);
  // The state that the servers have, as fetched from them.
  void learn(const model::Allocation& alloc);
  // They may lack a part of what they have accepted: the next update is sent even if it is the same.
  void doubt(const AllocId& alloc) { unsure_.insert(alloc); }
  // The servers do not know it any more.
  void forget(const AllocId& alloc);
  // The allocation is gone from this node. Its last update is still sent.
  void part_with(const AllocId& alloc);
  // `overtakes`: an allocation that is fetched next may have been read before this report was applied.
  void on_accepted(bool overtakes = false);
  // Whether the servers may learn of the allocation's end after they have sent their copy of it.
  bool may_end(const AllocId& alloc) const;
  void on_failed(Now now);
  // The batch that is due, if one is. `allowed`: the servers know this node.
  std::optional<Report> take_due(Now now, bool allowed);
  std::optional<Instant> next_deadline(bool allowed) const;

 private:
  void withdraw(const AllocId& alloc);
  model::ClientStatus told_status(const AllocId& alloc) const;
  bool is_news(const model::AllocClientUpdate& update) const;

  Rng rng_;
  std::map<AllocId, model::AllocClientUpdate> waiting_;
  std::map<AllocId, model::AllocClientUpdate> sent_;   // sent, and not answered
  std::map<AllocId, model::AllocClientUpdate> known_;  // to the servers
  std::set<AllocId> unsure_;                           // a report of them failed, and may arrive yet
  std::set<AllocId> parted_;                           // gone from this node, with an update left to send
  std::set<AllocId> overtaking_;  // their end was accepted, and the next fetch may not show it
  std::optional<Instant> due_;
  Instant not_before_ = Instant::min();
};

}  // namespace core::client

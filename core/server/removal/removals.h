// SPDX-License-Identifier: MPL-2.0
// The leader's duty to carry out the stored removals of machines. Each step follows from the state and from
// Raft's configuration, so a new leader resumes a removal wherever the last one has left it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/log/change.h"
#include "core/raft/raft.h"
#include "core/server/commands/commands.h"
#include "core/server/removal/steps.h"

namespace core::server {

class Removals {
 public:
  // To be carried out at once. What has no effect is asked for again.
  struct Actions {
    std::vector<model::Event> events;
    std::optional<ServerId> take_vote;
    bool hand_over = false;
  };

  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  bool due(Instant now) const { return look_at_ && *look_at_ <= now; }
  Actions advance(const raft::StatusReport& raft, Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return look_at_; }

 private:
  struct Asked {
    RemovalStep step = RemovalStep::wait;
    Instant again_at;
  };
  std::map<std::string, Asked> active_;  // by the id of the removal
  std::optional<Instant> look_at_;
};

// Errc::denied for a server that must not be added to the Raft configuration: one that is being removed asks
// to be added again until all servers refuse its certificate.
Status check_not_removed(const model::StateView& view, const ServerId& server);

}  // namespace core::server

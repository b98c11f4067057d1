// SPDX-License-Identifier: MPL-2.0
// The leader's duty to take the steps of all procedures.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/procedures/procedure.h"
#include "core/server/duties/turn.h"

namespace core::server {

class ProcedureRunner {
 public:
  // To be carried out at once.
  struct Actions {
    std::vector<model::Event> proposals;
    std::optional<ServerId> take_vote;
    bool hand_over = false;
  };

  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  Actions advance(const raft::StatusReport& raft, Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::RecordKey> agenda;

 private:
  struct Watched {
    std::string id = {}, stage = {};
    Instant since = {};
    Turn::Conditions conditions = {};
  };

  std::map<model::RecordKey, Watched> active_;
  std::set<model::RecordKey> awaiting_allocs_;
};

}  // namespace core::server

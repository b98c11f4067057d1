// SPDX-License-Identifier: MPL-2.0
// Events on their way through Raft: the caller that waits for each, and the log entry that it became.
//
//   propose -> Raft -> Appended(ticket, entry) -> applied: answered by what the state machine says
//                   -> Refused(ticket)         -> answered: no leader, or busy
//                   leadership lost in between -> answered: unknown fate
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/server/types.h"

namespace core::server {

// The answer to a repeated request, from the stored outcome of the first.
Result<Answer> settled_answer(const model::SettledRequest& request);

class Proposals {
 public:
  // The lease of the evaluation whose plan or outcome an event carries.
  struct LeaseRef {
    EvalId eval;
    std::string token;
    std::uint64_t plan = 0;  // of leader::PlanCheck; 0 when the event carries no plan
    Instant submitted{};     // when the scheduler handed in the plan
    bool core = false;       // the evaluation is not in the state, and is over when the event is applied
  };
  // What to do once the entry is applied. ticket 0: no caller waits, the event comes from a duty of the
  // leader.
  struct Pending {
    Ticket ticket = 0;
    Answer answer;  // completed by what the state machine adds
    std::optional<LeaseRef> lease;
    RequestId request = {};  // unset: the caller will not repeat it
    model::JobPtr job = {};  // see each_job()
    model::Origin origin = {};
    // Tells a duty whether the event was applied. Not called if the leadership is lost first.
    std::function<void(bool)> on_outcome = {};
    std::vector<Ticket> merged = {};  // further callers, who get the same answer
  };

  // Queues an event for the next raft::Proposed. Errc::busy when too many are in flight.
  Status add(model::Event event, WallTime now, Pending pending);
  // Whether an event of the same request is in flight. Looks through all of them.
  bool under_way(const RequestId& request) const;
  // Jobs whose registration is in flight, and which the state does not have yet: those that run on every
  // node, and those that wait for others.
  void each_job(const std::function<void(const model::JobPtr&)>& visit) const;
  // What was queued since the last call.
  raft::Proposed take_queued();
  bool has_queued() const { return !queued_.proposals.empty(); }
  std::size_t in_flight() const { return waiting_.size() + appended_.size(); }

  void on_appended(const raft::Appended& appended);
  void on_refused(const raft::Refused& refused, std::vector<Reply>& replies);
  // REQUIRES: index order.
  void on_applied(const AppliedEntry& entry, std::vector<Reply>& replies);
  // Leases whose event was applied, or refused, since the last call.
  std::vector<LeaseRef> take_settled() { return std::exchange(settled_, {}); }
  std::vector<LeaseRef> take_refused() { return std::exchange(refused_, {}); }
  // Answers all waiting callers with `error`. Their proposals go on.
  void answer_all(const Error& error, std::vector<Reply>& replies);
  // Leadership is lost: answers all waiting callers that their writes may or may not survive, and forgets
  // them.
  void abandon(std::vector<Reply>& replies);

 private:
  void forget(const Pending& pending);

  std::size_t jobs_ = 0;           // pending events with a job
  std::uint64_t next_ticket_ = 1;  // tickets towards Raft; those of callers stay inside Pending
  raft::Proposed queued_;
  std::map<std::uint64_t, Pending> waiting_;  // given to Raft, not yet appended
  std::map<Index, std::pair<raft::EntryId, Pending>> appended_;
  std::vector<LeaseRef> settled_, refused_;
};

}  // namespace core::server

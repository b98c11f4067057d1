// SPDX-License-Identifier: MPL-2.0
// The workload identities of tasks: signed by the servers before each start, and renewed after half of their
// lifetime.
//
//   prestart ─> Signing ─> Writing ─> [Notifying] ─> [Saving] ─> Valid
//                  ^───────────────────────────────────────────────┤
//   task of an earlier agent ─> Loading ───────────────────────────^
//
// The time of the next renewal is saved last. An agent that dies earlier leaves the old time, so the next one
// renews at once: a task may be told of a new token twice, but is never left without it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "core/client/hooks/context.h"
#include "core/model/job/identity.h"

namespace core::client::hooks {

class IdentityTokens {
 public:
  explicit IdentityTokens(Context& context) : context_(context), waits_(context.outbox) {}

  void prestart(const TaskId& task, const model::Task& spec);
  // Empty while a token is missing.
  std::optional<Readiness> readiness(const TaskId& task) const;
  // The task has its tokens, and must be told of new ones.
  void released(const TaskId& task);
  void started(const TaskId& task, const model::Task& spec);
  void forget(const TaskId& task);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return tasks_.empty() && waits_.empty(); }

 private:
  struct Loading {};
  struct Signing {
    unsigned refusals = 0;
  };
  struct Writing {
    SignedToken token;
  };
  struct Notifying {
    SignedToken token;
  };
  struct Saving {
    std::string jwt;
    WallTime renew_at;
  };
  struct Valid {
    std::string jwt;  // empty if an earlier agent delivered it
  };
  struct Failed {
    Error error;
  };
  using State = std::variant<Loading, Signing, Writing, Notifying, Saving, Valid, Failed>;
  struct Identity {
    model::WorkloadIdentity spec;
    State state;
    Backoff retry{1s, 1min};
  };
  struct Task {
    std::map<std::string, Identity> identities;
    bool released = false;
  };
  using Key = std::pair<TaskId, std::string>;  // with the identity's name

  Identity& at(const Key& key) { return tasks_.at(key.first).identities.at(key.second); }
  void add(const TaskId& task, const model::WorkloadIdentity& spec, State state);
  void enter(const Key& key, State state);
  void on_signed(const Key& key, Signing state, const Result<SignedToken>& token);
  void on_written(const Key& key, const SignedToken& token);
  void on_delivered(const Key& key, const SignedToken& token);
  void become_valid(const Key& key, std::string jwt, WallTime renew_at);
  void retry(const Key& key, Signing state, const std::string& why);

  Context& context_;
  std::map<TaskId, Task> tasks_;
  Waits<Key, Request> waits_;
};

}  // namespace core::client::hooks

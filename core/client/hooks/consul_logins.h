// SPDX-License-Identifier: MPL-2.0
// The Consul token of each task that reads Consul in a template, or asks for a token. The task logs in with
// its workload identity; if the servers sign none for Consul, its templates use the agent's token.
//
//   first use ─> LoggingIn ─> [Writing] ─> Known
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/client/hooks/context.h"

namespace core::client::hooks {

// Whether the task itself gets the token: it or its group has a `consul` block, or it has the identity for
// Consul.
bool wants_consul_token(const model::Allocation& alloc, const model::Task& task);

class ConsulLogins {
 public:
  explicit ConsulLogins(Context& context) : context_(context), waits_(context.outbox) {}

  void prestart(const TaskId& task, const model::Allocation& alloc, const model::Task& spec);
  // Empty while the task waits for a token that it is to get.
  std::optional<Readiness> readiness(const TaskId& task) const;
  // Whether the task has a token of its own. Empty until that is known; the task is touched then.
  std::optional<bool> has_token(const TaskId& task);
  void stopped(const TaskId& task);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return tasks_.empty() && waits_.empty(); }

 private:
  enum class State { logging_in, writing, known };
  struct Login {
    State state = State::logging_in;
    std::optional<std::string> token;  // "": the task has no identity for Consul
    std::set<std::string> variables;   // that get the token
    std::optional<Error> failure;      // of writing the file
    bool delivered = false;            // else only templates use the token
    Backoff retry{1s, 1min};
  };
  void on_login(const TaskId& task, Login& login, Result<std::string> token);

  Context& context_;
  std::map<TaskId, Login> tasks_;
  Waits<TaskId, Request> waits_;
};

}  // namespace core::client::hooks

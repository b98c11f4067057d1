// SPDX-License-Identifier: MPL-2.0
// The Vault token of each task with a `vault` block: obtained before its first start, renewed while it lives,
// replaced when Vault no longer renews it, and revoked when it is dead.
//
//   Loading ─> Verifying ─┬──────────────────────────────────────────────────────────┐
//      └─────> Signing ─┬─> LoggingIn ─┬─> Writing ─> [Notifying] ─> Saving ─> Valid ┘
//                 ^     └─> Deriving ──┘                                         │
//                 └──────────────────────────────────────────────────────────────┘
//
// The task logs in with its workload identity; if the servers sign none for Vault, they create the token.
// Only Valid has a token to hand out. It is saved last, for the reason given in identity_tokens.h.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "core/client/hooks/context.h"
#include "core/model/job/identity.h"

namespace core::client::hooks {

struct VaultLogin {
  std::string token, ns;
};

class VaultTokens {
 public:
  explicit VaultTokens(Context& context) : context_(context), waits_(context.outbox) {}

  // A restarted task keeps its token, unless that has expired.
  void prestart(const TaskId& task, const model::Task& spec);
  // Empty while the task has no valid token.
  std::optional<Readiness> readiness(const TaskId& task) const;
  // The task has its token, and must be told of a new one.
  void released(const TaskId& task);
  void started(const TaskId& task, const model::Task& spec);
  void exited(const TaskId& task);
  void stopped(const TaskId& task);
  // Vault has refused a request with the task's token: finds out now whether it was revoked.
  void verify(const TaskId& task);
  std::optional<VaultLogin> login(const TaskId& task) const;

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return tasks_.empty() && waits_.empty(); }

 private:
  struct Token {
    std::string text;
    std::optional<Instant> expires;
    Duration longest_lease{};
    bool renewable = false;
  };
  struct Loading {};
  struct Verifying {
    std::string token;
  };
  struct Signing {};
  struct LoggingIn {
    std::string jwt;
  };
  struct Deriving {};
  struct Writing {
    Token token;
  };
  struct Notifying {
    Token token;
  };
  struct Saving {
    Token token;
  };
  struct Valid {  // also while it is being renewed
    Token token;
  };
  struct Failed {
    Error error;
  };
  using State = std::variant<Loading, Verifying, Signing, LoggingIn, Deriving, Writing, Notifying, Saving,
                             Valid, Failed>;
  struct Task {
    model::VaultAccess access;
    State state = Loading{};
    bool released = false;
    Instant sent = {};  // of the current call: a lease counts from then at the earliest
    Backoff retry{1s, 30s};
  };

  void add(const TaskId& id, const model::Task& spec, bool released);
  void enter(const TaskId& id, State state);
  void call_vault(const TaskId& id, vault::Request request);
  void log_in(const TaskId& id, const std::string& jwt);
  void schedule_renewal(const TaskId& id, const Token& token);
  void renew(const TaskId& id, const Token& token);
  void on_verified(const TaskId& id, const Verifying& state, const Result<std::string>& answer);
  void on_signed(const TaskId& id, const Result<SignedToken>& identity);
  void on_granted(const TaskId& id, const Result<vault::Grant>& grant);
  void on_renewed(const TaskId& id, Token token, const Result<vault::Grant>& grant);
  void deliver(const TaskId& id, Token token);
  void on_written(const TaskId& id, Token token);
  void on_delivery_failed(const TaskId& id, const Token& token, const Error& error);
  void on_failure(const TaskId& id, const Error& error);
  void note_trouble(const TaskId& id, const Error& error);
  void retry(const TaskId& id, State state, const Error& error);
  void revoke(const Task& task, const std::string& token);
  bool expired(const Token& token) const { return token.expires && *token.expires <= context_.now.at; }

  Context& context_;
  std::map<TaskId, Task> tasks_;
  Waits<TaskId, Request> waits_;
};

}  // namespace core::client::hooks

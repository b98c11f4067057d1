// SPDX-License-Identifier: MPL-2.0
// The secrets that templates read from Vault, each with the token of its task.
//
//   Locating ─> Reading ─> Renewing ─┐
//                  ^─────────────────┘ the lease is near its end, or was refused
//
// A renewable lease is renewed, so that its credentials stay the same. A leased secret is withdrawn from the
// templates when its lease expires and when the task gets another token, because leases end with their token.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "core/client/hooks/context.h"
#include "core/client/hooks/vault_tokens.h"

namespace core::client::hooks {

inline bool is_secret(const tmpl::Need& need) {
  return need.source == tmpl::Need::Source::secret || need.source == tmpl::Need::Source::secrets;
}

class VaultSecrets {
 public:
  // `tokens` must outlive the object.
  VaultSecrets(Context& context, VaultTokens& tokens)
      : context_(context), tokens_(tokens), waits_(context.outbox) {}

  // Sets all items that the task's templates need. Needs that are no secrets are ignored.
  void follow(const TaskId& task, const std::set<tmpl::Need>& needs);
  // Call when the task's token may have changed.
  void on_token(const TaskId& task);
  void add_known(const TaskId& task, tmpl::Known& known) const;
  // Whether Vault has yet to answer for a secret of the task.
  bool awaited(const TaskId& task) const;
  // A secret without a lease is read only every few minutes, so the node's check of Vault notices a seal
  // first.
  void set_fault(std::optional<Error> fault);
  // A secret of the task that cannot be read or renewed now.
  std::optional<FailedQuery> failure(const TaskId& task) const;

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return earlier(waits_.next_deadline(), expiries_.next()); }
  bool empty() const { return tasks_.empty() && waits_.empty() && expiries_.empty(); }

 private:
  struct Locating {};
  struct Reading {
    std::string path;
  };
  struct Renewing {
    std::string path, lease_id;
    Duration first_lease{};
  };
  struct Secret {
    std::variant<Locating, Reading, Renewing> state;  // the next or current call
    std::optional<tmpl::Value> value = {};
    Instant sent = {};
    Backoff retry{250ms, 30s};
    std::optional<Error> failure = {};  // of the last call
  };
  struct Task {
    std::string token;  // with which the secrets were read
    std::map<tmpl::Need, Secret> secrets;
  };
  using Key = std::pair<TaskId, tmpl::Need>;

  Secret& at(const Key& key) { return tasks_.at(key.first).secrets.at(key.second); }
  void call(const Key& key);
  void read_again(const Key& key);
  void withdraw(const Key& key);
  void on_located(const Key& key, const Result<std::string>& answer);
  void on_read(const Key& key, const std::string& path, const Result<std::string>& answer);
  void on_renewed(const Key& key, const Renewing& state, const Result<std::string>& answer);
  void set_value(const Key& key, tmpl::Value value, Duration refresh);
  void retry(const Key& key, const Error& error);

  Context& context_;
  VaultTokens& tokens_;
  std::optional<Error> fault_;
  std::map<TaskId, Task> tasks_;
  Waits<Key, Request> waits_;  // a secret that waits for nothing waits for its task's token
  Deadlines<Key> expiries_;    // of the secrets that have a lease
};

}  // namespace core::client::hooks

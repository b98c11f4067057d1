// SPDX-License-Identifier: MPL-2.0
// The state that the machines of TaskHooks share.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/log.h"
#include "core/client/hooks/io.h"
#include "core/client/hooks/troubles.h"

namespace core::client::hooks {

// The `template` and `vault` settings of the agent.
struct Settings {
  struct Vault {
    std::string login_path = "jwt-nomad", default_role = {}, ns = {};
  };
  std::optional<Vault> vault = {};  // unset: this node has no Vault
  bool consul_logins = false;       // Consul may have access control
  Duration secret_refresh = 5min;   // of secrets without a lease
  model::TemplateWait wait = {}, wait_bounds = {};
  // For prefetches: the variables are obtained as for a start, but nothing is written, and the client is told
  // nothing, because the task's older version runs.
  bool rehearsal = false;
};

// The reason why the templates of a task have to be rendered again.
enum class RenderCause {
  none,
  data,   // an item has changed; the templates' `wait` applies
  urgent  // a lease is ending or has ended
};

struct Context {
  Settings settings;
  Rng rng;
  Logger log;
  Now now = {};  // of this step
  Outbox<Request> outbox = {};
  std::vector<client::Input> to_client = {};
  std::map<TaskId, RenderCause> touched = {};  // tasks that TaskHooks looks at before the step ends
  Troubles troubles = {};

  void touch(const TaskId& task, RenderCause cause = RenderCause::none) {
    auto& known = touched[task];
    known = std::max(known, cause);
  }
  // Adds an event to the task's state.
  void emit(const TaskId& task, std::string type, std::string text,
            std::optional<model::EventCause> cause = {}) {
    to_client.push_back(
        TaskRemark{.task = task, .type = std::move(type), .text = std::move(text), .cause = cause});
  }
  // Returns the time of the next retry. If something is about to expire, that is at the latest after half of
  // its remaining time.
  Instant retry_at(Backoff& backoff, std::optional<Instant> expires = {}) {
    const auto delay = backoff.next(rng);
    if (!expires || *expires <= now.at) return now.at + delay;
    return now.at + std::min(delay, std::max<Duration>((*expires - now.at) / 2, 250ms));
  }
};

using model::kTemplateEvent;

struct FailedQuery {
  tmpl::Need need;
  Error error;
};
void log_failed_query(const Logger& log, const tmpl::Need& need, const Error& error);

// The inputs for the client that carry out the change_mode of a token.
std::vector<client::Input> change_inputs(const TaskId& task, const Keyword<model::ChangeMode>& change_mode,
                                         const std::string& signal, const char* event_type,
                                         const std::string& reason);

}  // namespace core::client::hooks

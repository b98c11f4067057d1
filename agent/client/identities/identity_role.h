// SPDX-License-Identifier: MPL-2.0
// Identity tokens for tasks, as their identity blocks request them: delivered in the environment or a file
// before the task starts, and renewed in the file before they expire. Servers sign the tokens. A task's start
// waits until a server answers.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "agent/client/task_start.h"
#include "core/base/rng.h"
#include "core/model/job/identity.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client {

class IdentityRole {
 public:
  // `link` must outlive the object.
  IdentityRole(net::uv::Loop& loop, ServerLink& link, core::Rng rng, const core::Logger& logger);
  ~IdentityRole();

  // A setup step that ends when the task has all its tokens. The IdentityRole must outlive it.
  MakeStep step();
  // `node` must outlive the object, and reports changes of allocations from now on.
  void serve(NodeDriver& node);

 private:
  class Delivery;
  struct Renewed {
    core::model::WorkloadIdentity identity;
    core::WallTime expires;  // 0: unknown, because an earlier agent delivered the token
    core::Instant due;
    unsigned failures = 0;
    bool asked = false;
  };
  using Key = std::pair<core::client::TaskId, std::string>;  // task and name of the identity

  void look_at(const core::AllocId& id);
  // `expires`: when the task's current token expires.
  void keep(const core::client::TaskId& task, const core::model::WorkloadIdentity& identity,
            core::WallTime expires);
  void renew_due();
  void renewed(const Key& key, const core::Result<core::server::SignedIdentities>& answer);
  void write(const core::client::TaskId& task, std::vector<std::pair<std::string, std::string>> files,
             net::uv::Done<core::Unit> done);
  void arm();

  net::uv::Loop& loop_;
  ServerLink& link_;
  core::Rng rng_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  std::unique_ptr<net::uv::Worker> worker_;  // created for the first file
  std::map<Key, Renewed> kept_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

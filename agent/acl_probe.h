// SPDX-License-Identifier: MPL-2.0
// How a client learns whether its cluster enforces ACLs: it sends a query that servers with ACLs refuse to
// nodes.
//
// The answer is kept in a file, so that a client which restarts while no server can be reached does not open
// its tasks to everybody. While servers do not answer, the last answer holds.
#pragma once

#include <string>
#include <vector>

#include "agent/gateway.h"
#include "agent/gateway_acl.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "store/env_posix.h"

namespace agent {

class AclProbe final : public ClusterAcl {
 public:
  // `gateway` outlives this. `directory` is the client's.
  AclProbe(net::uv::Loop& loop, Gateway& gateway, const std::string& directory, core::Logger logger);

  bool enforced() const override { return enforced_; }
  bool current() const override { return loop_.now() < current_until_; }
  // Never fails, and takes a second at most.
  void refresh(net::uv::Done<core::Unit> done) override;

 private:
  void ask();
  void on_answer(const core::Result<core::server::QueryAnswer>& answer);
  void remember(bool enforced);
  void release_waiting();

  net::uv::Loop& loop_;
  Gateway& gateway_;
  store::PosixEnv env_;
  std::string path_;
  core::Logger log_;
  bool enforced_ = false;
  bool asking_ = false;
  core::Instant current_until_;
  std::vector<net::uv::Done<core::Unit>> waiting_;
  net::uv::Timer next_, timeout_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent

// SPDX-License-Identifier: MPL-2.0
// Repairs damaged entries in the log of a running server: fetches them from other servers and writes them in
// place. If no server has them any more, a snapshot of the state replaces that part of the log, since the
// entries are already applied to it. The server keeps working meanwhile: Raft needs entries that old only for
// followers far behind, and sends those a snapshot if the entries cannot be read.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/server/raft_wire.h"
#include "agent/server/repair/repair.h"
#include "agent/server/server_driver.h"
#include "net/rpc/client_pool.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class LogRepair {
 public:
  // All outlive it. `directory` is the server's.
  LogRepair(net::uv::Loop& loop, store::Env& env, std::string directory, ServerDriver& driver,
            net::rpc::ClientPool& pool, RaftWire& wire, core::ServerId self, core::Logger logger);

  // Call when the log could not be read. Does nothing while a repair is running, or shortly after one
  // that failed.
  void repair(const core::Error& what);

 private:
  void look();
  void ask(std::size_t nth);
  void answered(std::size_t nth, const net::uv::Address& by, const core::Result<core::Bytes>& body);
  void fill(std::size_t nth, const net::uv::Address& by);
  void on_all_asked();
  void rest(core::Duration pause);

  net::uv::Loop& loop_;
  store::Env& env_;
  std::string directory_;
  ServerDriver& driver_;
  net::rpc::ClientPool& pool_;
  RaftWire& wire_;
  core::ServerId self_;
  core::Logger log_;
  bool busy_ = false;
  core::Instant not_before_{};
  std::optional<HoleEntries> hole_;
  std::vector<core::ServerId> others_;  // the servers to ask
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

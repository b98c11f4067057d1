// SPDX-License-Identifier: MPL-2.0
// Runs instead of a server whose directory is damaged and that has other servers to ask: repairs the
// directory over RPC (see Repair), and answers other servers that do the same. It takes no part in Raft
// meanwhile: with entries missing it could vote for a leader that lacks them too, and committed writes would
// be lost.
//
//   look ─> ask one server after the other ─> repaired: look again
//     └─> nothing left to ask: done            no server has it: wait, ever longer; start with another
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/config/config.h"
#include "agent/server/repair/repair.h"
#include "agent/server/rpc_options.h"
#include "core/base/backoff.h"
#include "core/base/log.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/rpc/server.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/env_posix.h"

namespace agent::server {

class StartRepair {
 public:
  // Called once, later. Ok: the start may be tried again; else why that would be useless.
  using Done = std::function<void(core::Status)>;

  // `refusal`: the error with which the start failed. It is also the result if there is no server to ask or
  // nothing that can be repaired. Other errors: in_use (the directory or the port), io.
  static core::Result<std::unique_ptr<StartRepair>> begin(net::uv::Loop& loop, const config::Config& config,
                                                          net::rpc::TlsSettings tls,
                                                          const core::Error& refusal, Done done,
                                                          core::Logger logger);

 private:
  StartRepair(net::uv::Loop& loop, const config::Config& config, const Protection& protection,
              core::Error refusal, Done done, core::Logger logger);
  core::Result<std::vector<std::string>> peers(const config::Config& config);
  void serve();
  template <class Ask>
  void serve(net::rpc::Method method);

  void look();
  void resolve(const std::string& peer);
  void ask(std::size_t nth);
  void answered(std::size_t nth, const net::uv::Address& by, const core::Result<core::Bytes>& body);
  struct Step {
    Repair::Took took;
    std::optional<LossQuestion> next;
  };
  void took(std::size_t nth, const net::uv::Address& by, core::Result<Step> step);
  void on_all_asked();
  void end(core::Status status);

  net::uv::Loop& loop_;
  core::Error refusal_;
  Done done_;
  core::Logger log_;
  store::PosixEnv env_;
  std::string directory_;
  std::unique_ptr<store::Lock> lock_;
  std::shared_ptr<Repair> repair_;  // used only on the worker thread once that has begun
  std::string damage_;
  std::optional<LossQuestion> question_;
  std::vector<std::string> peers_;
  std::map<std::string, std::vector<net::uv::Address>> addresses_;  // by peer, for names that resolved
  std::map<std::string, net::uv::Resolve> lookups_;                 // of the current round
  std::size_t round_ = 0;
  core::Backoff pause_;
  core::Instant told_at_{};
  net::rpc::Dispatcher dispatcher_;
  net::rpc::ClientPool pool_;
  net::rpc::Server listener_;
  net::uv::Timer timer_;
  net::uv::Worker worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

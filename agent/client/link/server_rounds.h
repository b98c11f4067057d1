// SPDX-License-Identifier: MPL-2.0
// Sends a request to one server after the other until one of them reaches a leader: does over RPC what
// core/client/server_choice.h decides.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/client/server_choice.h"
#include "net/rpc/client_pool.h"
#include "net/uv/timer.h"

namespace agent::client {

class ServerRounds {
 public:
  struct Round {
    std::vector<net::uv::Address> servers;  // the preferred one first
    net::rpc::Method method = 0;            // carrying it out twice must do no harm
    core::Bytes body;
    core::Duration ttl{};  // of the last heartbeat
    core::Duration grace{};
  };
  struct Outcome {
    core::Result<core::Bytes> body;
    std::optional<net::uv::Address> server;  // none if no server has reached a leader
    core::client::ServerChoice::Verdict verdict;
  };
  using Ended = std::move_only_function<void(const Outcome&)>;

  // `pool` must outlive the object.
  ServerRounds(net::uv::Loop& loop, net::rpc::ClientPool& pool, core::Rng rng, core::Logger logger);

  // Replaces a round that is under way, whose `ended` is then never called. Without servers, `ended` is
  // called before this returns.
  void begin(Round round, Ended ended);
  // The next round begins with the preferred server, whichever is in use.
  void reordered() { step(core::client::ServerChoice::Reordered{}); }

  bool asking() const { return choice_.asking(); }
  bool lost() const { return choice_.lost(); }
  const std::optional<net::uv::Address>& in_use() const { return in_use_; }

 private:
  void step(const core::client::ServerChoice::Input& input, core::Bytes answer = {});
  void ask(const std::string& server);
  void end(core::client::ServerChoice::Verdict verdict, core::Bytes answer);
  void cancel_calls();

  net::uv::Loop& loop_;
  net::rpc::ClientPool& pool_;
  core::Logger log_;
  core::client::ServerChoice choice_;
  Round round_;
  Ended ended_;
  std::map<std::string, net::uv::Address> addresses_;  // of the round's servers, by their names in `choice_`
  std::map<std::string, net::rpc::CallId> calls_;
  std::optional<net::uv::Address> in_use_;
  net::uv::Timer timer_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// The I/O of core/watch/server_watch.h: while this server leads, it asks all servers for their disks and
// clocks, and stores their conditions. Every server answers that question.
#pragma once

#include <string>

#include "agent/server/forwarder.h"
#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/watch/server_watch.h"
#include "net/uv/timer.h"

namespace agent::server {

class Machines {
 public:
  struct Dependencies {  // all outlive the object
    net::uv::Loop& loop;
    ServerDriver& driver;
    Forwarder& forwarder;
    net::rpc::ClientPool& pool;
    RaftWire& wire;
  };
  Machines(Dependencies deps, std::string name, std::string data_dir);

  void serve(net::rpc::Dispatcher& dispatcher);

 private:
  core::watch::ServerFacts own_facts() const;
  void begin_round();
  void ask(const core::ServerId& server);
  void one_less();

  Dependencies deps_;
  std::string name_, data_dir_;
  core::watch::ServerWatch watch_;
  core::watch::ServerWatch::Round round_;
  std::size_t awaited_ = 0;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

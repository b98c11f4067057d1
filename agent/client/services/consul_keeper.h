// SPDX-License-Identifier: MPL-2.0
// Keeps services registered with this host's Consul agent: sends the requests that ConsulBooks decides.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "agent/client/services/consul_books.h"
#include "agent/discovery/http_service.h"
#include "core/model/alloc/check.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::client::services {

class ConsulKeeper {
 public:
  struct Hooks {
    std::function<void(const ConsulBooks::Complaint&)> complain;
    std::function<void()> tried;                        // there() may have changed
    std::function<void(const ChecksInConsul&)> checks;  // the current checks in Consul
  };
  ConsulKeeper(net::uv::Loop& loop, discovery::HttpService::Options consul, core::NodeId node, Hooks hooks,
               core::Logger logger);

  void want(const core::AllocId& alloc, std::vector<Instance> instances, std::set<std::string> kept);
  // Whether this node uses Consul: a Consul agent is configured, or one has answered. Empty: not known yet.
  std::optional<bool> there() const;
  // `closely`: read the checks every second instead of only with the services.
  void watch_checks(bool closely);
  // Sends the result of a script check.
  void report(const std::string& check, core::model::CheckStatus status, const std::string& output);
  // Calls `done` when Consul is up to date, or after a second. May be called once.
  void settle(std::function<void()> done);

 private:
  void go_on();
  void send(const ConsulBooks::Look& look);
  void send(const ConsulBooks::Put& put);
  void send(const ConsulBooks::Drop& drop);
  void answered();
  void ask_checks();

  net::uv::Loop& loop_;
  bool expected_;
  discovery::HttpService consul_;
  ConsulBooks books_;
  Hooks hooks_;
  core::Logger log_;
  bool busy_ = false, closely_ = false;
  std::optional<bool> was_there_;
  std::function<void()> on_settled_;
  net::uv::Timer timer_, patience_, checks_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services

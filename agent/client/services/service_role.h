// SPDX-License-Identifier: MPL-2.0
// Registers the services of this node's tasks, in Consul or in the cluster's own catalogue. Services without
// a provider are registered in Consul if the node has one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/node_driver.h"
#include "agent/client/services/checker.h"
#include "agent/client/services/consul_keeper.h"
#include "agent/client/services/native_keeper.h"
#include "agent/config/config.h"

namespace agent::client::services {

class ServiceRole {
 public:
  // `node` and `servers` must outlive the object. `node` reports changes of allocations from now on.
  ServiceRole(net::uv::Loop& loop, const config::Consul& consul, NodeDriver& node, Gateway& servers,
              const core::Logger& logger);

  // Calls `told` when it is known whether this node has a Consul agent, and when that changes.
  void follow_consul(std::function<void(bool there)> told);

  // Tells the servers all services of this node again.
  void resend() {
    if (native_) native_->resend();
  }

  // Call when everything was stopped: calls `done` when all services were removed from Consul, or after a
  // second. The servers remove services of ended allocations themselves.
  void settle(std::function<void()> done);

 private:
  Checker::Hooks checker_hooks();
  bool runs(const core::client::TaskId& task) const;
  void on_step(const std::vector<core::AllocId>& allocs);
  void look_at(const core::AllocId& alloc);
  void look_at_all();
  void tell_of_consul() const;
  std::optional<bool> has_consul() const;
  Wanted wanted_of(const core::AllocId& alloc);
  std::optional<bool> in_consul(const Instance& instance) const;
  void judge(const core::AllocId& alloc);
  void complain(const core::AllocId& alloc, const Trouble& trouble);

  net::uv::Loop& loop_;
  NodeDriver& node_;
  Gateway& servers_;
  core::Logger log_;
  std::string no_consul_;  // why Consul cannot be used; empty if it can
  std::unique_ptr<ConsulKeeper> consul_;
  std::function<void(bool there)> on_consul_;
  std::unique_ptr<NativeKeeper> native_;  // created when a server has registered this node
  Checker checker_;
  std::map<core::AllocId, std::set<std::string>> told_;
  struct Awaited {             // for allocations whose deployment waits for their health
    std::size_t not_made = 0;  // number of checks that this agent cannot run
    std::optional<bool> good;  // the last value reported to the node
  };
  std::map<core::AllocId, Awaited> awaited_;
};

}  // namespace agent::client::services

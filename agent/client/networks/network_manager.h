// SPDX-License-Identifier: MPL-2.0
// Connects this node's allocations to networks of their own: runs GroupNetworks on a worker, one call at a
// time, and knows the result for each allocation.
//
// A network without plugins is removed on a second worker. The kernel takes some 20 ms to delete a veth pair,
// and the allocation's replacement would wait for that.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/client/driver.h"
#include "agent/client/networks/group_networks.h"
#include "core/base/log.h"
#include "core/model/node/node.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace agent::client {

class NetworkManager {
 public:
  // `networks` may be null: then connect() fails.
  NetworkManager(net::uv::Loop& loop, std::shared_ptr<const GroupNetworks> networks, core::Logger logger)
      : loop_(loop), networks_(std::move(networks)), log_(std::move(logger)) {}

  using NameServers = std::function<std::vector<std::string>()>;
  void use_name_servers(NameServers servers) { name_servers_ = std::move(servers); }
  std::vector<std::string> cluster_dns() const {
    return name_servers_ ? name_servers_() : std::vector<std::string>();
  }

  // A group in the cluster network waits for `ask` before its network is made, and for `joined` after that.
  struct ClusterGate {
    using Done = net::uv::Done<JoinCluster>;
    std::function<void(const core::AllocId&, Done)> ask;
    std::function<void(const core::AllocId&, const std::string& ip, Done)> joined;
  };
  void use_cluster(ClusterGate gate) { cluster_ = std::move(gate); }

  // Removes networks of allocations that ended or were removed while no agent ran.
  void begin(const std::set<core::AllocId>& going_on);
  // Call before the tasks start, because they join the network. REQUIRES: asks_for_network(*alloc).
  void connect(const core::model::AllocPtr& alloc, const core::model::Node& node, const std::string& region,
               net::uv::Done<core::Unit> done);
  // The last step of each start of a task. It fails unless the group has its network and the kernel has the
  // rules for it, and then waits for TaskSpec::await_launch.
  std::unique_ptr<SetupStep> before_launch(const TaskSpec& spec, const SetupOutlets& outlets);
  // Its rehearsal for the job's next version: fails if a program of the node has a port of the group.
  std::unique_ptr<SetupStep> check_ports(const TaskSpec& spec, const SetupOutlets& outlets);
  // Call after all tasks of the allocation have ended.
  void release(const core::AllocId& alloc);

  // Null: the allocation is not connected to a network of its own.
  const TaskNetwork* find(const core::AllocId& alloc) const;

 private:
  net::uv::Worker& worker();
  void connect(const core::model::AllocPtr& alloc, const core::model::Node& node, const std::string& region,
               const JoinCluster& join, net::uv::Done<core::Unit> done);
  void attach(const core::AllocId& alloc, const std::optional<fw::Endpoint>& endpoint,
              net::uv::Done<core::Unit> done);
  void detach(const core::AllocId& alloc);
  void warn_if_failed(const core::Status& removal);
  // Calls `connect` when `remover_` has done its present jobs, unless the allocation is released by then.
  void connect_after_removals(const core::AllocId& alloc,
                              std::function<void(net::uv::Done<core::Unit>)> connect,
                              net::uv::Done<core::Unit> done);
  void remove(std::function<core::Status()> job);
  void remove_beside(const core::AllocId& alloc);

  net::uv::Loop& loop_;
  std::shared_ptr<const GroupNetworks> networks_;
  core::Logger log_;
  NameServers name_servers_;
  ClusterGate cluster_;
  std::map<core::AllocId, TaskNetwork> connected_;
  std::set<core::AllocId> guarded_;          // by our table
  std::set<core::AllocId> may_have_one_;     // also by an earlier agent, or by a setup that has failed
  std::set<core::AllocId> without_plugins_;  // set up, and with no job on `worker_`
  std::multiset<core::AllocId> removing_;    // by `remover_`
  std::unique_ptr<net::uv::Worker> worker_, remover_;  // null until they get a job
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// Runs core::client::names::Names on the loop: asks the servers, gives the firewall its rules, and writes the
// files. Nothing runs until a group is in the cluster network, or the node has tunnels.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "agent/client/feature_role.h"
#include "agent/client/node_driver.h"
#include "core/features/network/client/names/names.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {

class NamesRole final : public GroupResolver {
 public:
  struct Options {
    std::string state_dir;
    std::shared_ptr<const GroupNetworks> networks;  // with a firewall
    core::client::mesh::Link link;
    // The paths of the files that a container task may have as /etc/hosts. They need not exist.
    std::function<std::vector<std::string>(const core::client::TaskId&)> hosts_files;
  };
  // Make it before the firewall and the node begin. `node` and `servers` must outlive it.
  NamesRole(net::uv::Loop& loop, Options options, NodeDriver& node, ServerLink& servers, core::Logger logger);
  ~NamesRole() override;

  void set_link(const core::client::mesh::Link& link);

  void serve_dns_with(OpenDns open) override;
  bool is_group(const std::string& ip) const override { return asker(ip) != nullptr; }
  std::optional<core::dns::Reply> answer(const std::string& ip,
                                         const core::dns::Question& question) const override;

 private:
  using Names = core::client::names::Names;
  const core::model::Allocation* asker(const std::string& ip) const;
  void observe(const core::AllocId& id, const core::client::AllocRunner* runner);
  Names::Ticket ticket_for(NetworkManager::ClusterGate::Done done);
  void carry_out(Names::Output& out);
  void read_node_sockets(const core::client::names::NodePorts::Look& look);
  void open_dns();
  void write_hosts(const core::AllocId& id, const std::string& lines);
  void report(const char* what, const core::Status& done);

  net::uv::Loop& loop_;
  Options options_;
  NodeDriver& node_;
  ServerLink& servers_;
  core::Logger log_;
  OpenDns open_dns_;
  std::string gateway_, dns_address_;  // the groups' gateway address, and the address on which DNS listens
  std::map<Names::Ticket, NetworkManager::ClusterGate::Done> waiting_;
  Names::Ticket tickets_ = 0;
  net::uv::StepDriver<Names> machine_;
  std::optional<net::uv::LazyWorker> worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

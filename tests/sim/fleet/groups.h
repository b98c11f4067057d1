// SPDX-License-Identifier: MPL-2.0
// Groups in the cluster network: runs core/features/network/client/names in each agent, and checks the names
// and the rules. The job has a group "g" in a segment, with many aliases, and a group "db" outside that
// segment.
#pragma once

#include "core/client/client.h"
#include "core/features/network/client/names/names.h"
#include "tests/sim/fleet/link.h"

namespace sim::fleet {

// The part of one life of an agent.
class Groups {
 public:
  Groups(Machine& machine, AgentProcess& process, Link& link, const core::client::Client& client,
         Link::Tell tell);

  // Call after each step of the client.
  void follow(const core::client::Output& out);
  void connect(const core::AllocId& alloc, const Done<core::Unit>& done);
  // Its rules and its catalogue are those that the state asks for.
  std::string check_converged() const;

 private:
  using Names = core::client::names::Names;
  void observe(const core::AllocId& id);
  void look_at_link();
  void carry_out(Names::Output& out);
  void fetch(const core::model::NamesPlace& place);
  void join(const core::AllocId& alloc, const core::client::mesh::Link& link, const Done<core::Unit>& done);
  void check_kill(const core::AllocId& alloc);

  Machine& machine_;
  AgentProcess& process_;
  Link& link_;
  const core::client::Client& client_;
  Link::Tell tell_;
  core::client::mesh::Link tunnels_;
  client::Stepper<Names> names_;
  std::map<Names::Ticket, Done<core::client::mesh::Link>> waiting_;
  Names::Ticket tickets_ = 0;
  std::shared_ptr<const core::client::firewall::ClusterRules> rules_;
  std::set<core::AllocId> serving_;
  std::map<core::AllocId, core::Instant> busy_until_;  // the last request to a stopping instance
};

// The part of the whole history.
class NameChecks {
 public:
  explicit NameChecks(Fleet& fleet) : fleet_(fleet) {}
  // Call every second. Runs the job once the network is on.
  void look();
  std::string check_converged() const;

 private:
  Fleet& fleet_;
  std::map<std::string, core::model::Ipv4> addresses_;
  std::uint64_t restores_ = 0;
};

}  // namespace sim::fleet

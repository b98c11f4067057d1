// SPDX-License-Identifier: MPL-2.0
// Requests that several of these commands make.
#pragma once

#include <string>
#include <vector>

#include "cli/api.h"
#include "core/features/machines/membership/enrollment.h"

namespace cli::enroll {

template <class T>
core::Result<T> decoded(const core::Result<Reply>& reply) {
  if (!reply.ok()) return reply.error();
  T out{};
  if (!reply->body.root().is_null()) TRY(core::decode(reply->body.root(), out));
  return out;
}

struct IssuedTicket : core::server::JoinTicket {
  std::string text;
  template <class Visit>
  static void fields(Visit&& visit) {
    JoinTicket::fields(visit);
    visit("Ticket", &IssuedTicket::text);
  }
  std::string command() const {
    return std::string("nomad cluster join ") + (role == core::server::MemberRole::server ? "-server " : "") +
           text;
  }
};
// An empty `ttl` is the role's default.
core::Result<IssuedTicket> issue_ticket(const Api& api, core::server::MemberRole role, const std::string& ttl,
                                        std::uint64_t uses, const std::string& node_pool = "");
// Makes a key, gives its public half to the cluster, and returns it.
core::Result<std::string> new_recovery_key(const Api& api);
core::Result<std::vector<core::server::ClusterMember>> cluster_members(const Api& api);

struct NodeStub {
  std::string id, name, status;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NodeStub::id);
    visit("Name", &NodeStub::name);
    visit("Status", &NodeStub::status);
  }
};

struct ServerHealth {
  std::string id, name;  // the name without its region
  bool healthy = false, voter = false, leader = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ServerHealth::id);
    visit("Name", &ServerHealth::name);
    visit("Healthy", &ServerHealth::healthy);
    visit("Voter", &ServerHealth::voter);
    visit("Leader", &ServerHealth::leader);
  }
};
core::Result<std::vector<ServerHealth>> server_health(const Api& api);

}  // namespace cli::enroll

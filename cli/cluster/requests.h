// SPDX-License-Identifier: MPL-2.0
// Requests that several of these commands make.
#pragma once

#include <string>
#include <vector>

#include "cli/api.h"

namespace cli::enroll {

template <class T>
core::Result<T> decoded(const core::Result<Reply>& reply) {
  if (!reply.ok()) return reply.error();
  T out{};
  if (!reply->body.root().is_null()) TRY(core::decode(reply->body.root(), out));
  return out;
}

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

// SPDX-License-Identifier: MPL-2.0
// The tags by which servers describe themselves in gossip, with the names that Nomad's tools read, and the
// JSON in which the API shows members.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/base/id.h"
#include "core/gossip/member_table.h"
#include "core/server/cluster/failover.h"

namespace agent::server {

struct ServerTags {
  std::string region, datacenter, build;
  core::ServerId id;
  std::string rpc_host;  // where its RPC is reached
  std::uint16_t rpc_port = 0;
  std::uint64_t expect = 0;                   // bootstrap_expect
  std::set<std::string> schedulers_off = {};  // types of jobs
  bool loading = false;                       // its state

  std::string rpc_address() const;
};

core::gossip::Tags to_tags(const ServerTags& server);
core::gossip::Tags with_schedulers_off(core::gossip::Tags tags, const std::set<std::string>& types);
core::gossip::Tags with_loading(core::gossip::Tags tags, bool loading);
// nullopt: the member is not a server of ours.
std::optional<ServerTags> server_in(const core::gossip::Member& member);
// The servers of the region that have failed or left.
std::vector<core::server::FailedServer> failed_servers(const core::gossip::MemberTable& members,
                                                       const std::string& region);

// JSON of one member, and of all as an array.
std::string member_json(const core::gossip::Member& member);
std::string members_json(const core::gossip::MemberTable& members);

}  // namespace agent::server

// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/scheduler_types.h"

#include "agent/server/cluster/server_tags.h"

namespace agent::server {

std::set<std::string> schedulers_missing(std::set<std::string> own, const core::gossip::MemberTable& members,
                                         const std::string& region) {
  members.for_each([&](const core::gossip::Member& member) {
    const auto server = server_in(member);
    if (!server || server->region != region || member.standing() != core::gossip::Standing::alive) return;
    std::erase_if(own, [&](const std::string& type) { return !server->schedulers_off.contains(type); });
  });
  return own;
}

}  // namespace agent::server

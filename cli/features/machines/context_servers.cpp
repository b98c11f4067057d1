// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/context_servers.h"

#include <algorithm>

#include "cli/contexts.h"
#include "net/tls/certificates.h"

namespace cli::enroll {
namespace {

template <class Change>
core::Status change_used_context(const Call& call, Change change) {
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  const auto used = contexts.all.find(call.api.context_name());
  if (used == contexts.all.end()) return core::ok_status();
  const auto before = core::to_json(used->second);
  change(used->second);
  return core::to_json(used->second) == before ? core::ok_status() : write_contexts(path, contexts);
}

}  // namespace

void remember_servers(const Call& call, const std::vector<core::server::ClusterMember>& members) {
  std::vector<std::string> servers;
  for (const auto& member : members)
    if (member.role == core::server::MemberRole::server && !member.removed)
      servers.push_back("https://" + member.address);
  if (call.api.context_name().empty() || servers.empty() || call.api.names_region()) return;
  const auto stored = change_used_context(call, [&](StoredContext& context) {
    // A user who reaches the cluster by a DNS name or a public address may be unable to reach the members'
    // internal addresses.
    const bool inside =
        context.fallbacks.empty() && std::ranges::find(servers, context.address) != servers.end();
    if (!context.follows_members && !inside) return;
    context.follows_members = true;
    if (std::erase(servers, context.address) == 0) {
      context.address = servers.front();
      servers.erase(servers.begin());
    }
    context.fallbacks = servers;
  });
  if (!stored.ok()) call.err("Warning: the context was not updated: " + stored.error().detail);
}

core::Result<bool> remember_authority(const Call& call, const core::model::CaRotation& rotation) {
  using core::model::CaPhase;
  bool concerned = false;
  TRY(change_used_context(call, [&](StoredContext& context) {
    auto others = net::tls::certificates_in(context.authority);
    concerned = std::erase(others, rotation.old_authority) + std::erase(others, rotation.new_authority) > 0;
    if (!concerned) return;
    context.authority = (rotation.phase != CaPhase::cancelled ? rotation.new_authority : "") +
                        (rotation.phase != CaPhase::done ? rotation.old_authority : "");
    for (const auto& other : others) context.authority += other;
  }));
  return concerned;
}

}  // namespace cli::enroll

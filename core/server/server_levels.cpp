// SPDX-License-Identifier: MPL-2.0
#include "core/server/server_levels.h"

#include <algorithm>

#include "core/base/calls.h"
#include "core/base/too_old.h"
#include "core/model/log/level_walk.h"
#include "core/server/forwarding.h"

namespace core::server {
namespace {

// Reports of nodes are never refused: a leader drops what it cannot store of them, and nodes repeat them.
model::NeededLevel level_of_command(const Command& command) {
  model::LevelWalk walk;
  const auto of_feature = [&](const FeatureCommand& one) {
    walk.need(one.row().since, one.row().name);
    one.row().codec.walk_members(one.value(), walk);
  };
  const auto of_kernel = [&]<class T>(const T& one) {
    walk.need(T::kSince, T::kName);
    walk.members(one);
  };
  if (!is_report(command)) command.visit(Overloaded{of_feature, of_kernel});
  return walk.take();
}

}  // namespace

ServerLevels::ServerLevels(const ServerId& self, raft::Configuration configuration)
    : configuration_(std::move(configuration)) {
  add({.id = self, .name = {}, .level = kOwnLevel});
}

void ServerLevels::use(raft::Configuration configuration) {
  configuration_ = std::move(configuration);
  find_lowest();
}

void ServerLevels::add(ServerAnnounced announced) {
  const auto id = announced.id;
  announced_.insert_or_assign(id, std::move(announced));
  find_lowest();
}

FeatureLevel ServerLevels::level_of(const ServerId& server) const {
  const auto found = announced_.find(server);
  return found == announced_.end() ? kOldestLevel : found->second.level;
}

void ServerLevels::find_lowest() {
  lowest_ = kOwnLevel;
  for (const auto& peer : configuration_.peers) lowest_ = std::min(lowest_, level_of(peer.id));
}

std::optional<FeatureLevel> ServerLevels::raise() const {
  return usable() > in_force_ ? std::optional(usable()) : std::nullopt;
}

std::string ServerLevels::describe(const raft::Peer& server) const {
  const auto found = announced_.find(server.id);
  if (found == announced_.end()) return "server " + server.address + " has not announced its release";
  const auto& name = found->second.name;
  return "server " + (name.empty() ? server.address : name + " (" + server.address + ")") + " runs release " +
         release_of(found->second.level);
}

Status ServerLevels::check(const model::Event& event) const {
  if (common() >= kOwnLevel) return Unit{};
  const auto needed = model::needed_level(event);
  if (needed.level <= common()) return Unit{};
  const auto behind = std::find_if(configuration_.peers.begin(), configuration_.peers.end(),
                                   [&](const raft::Peer& peer) { return level_of(peer.id) < needed.level; });
  if (behind != configuration_.peers.end()) return refusal(needed, *behind);
  ASSERT(ceiling_.has_value());
  return Error{Errc::rejected, needed.feature + " needs release " + release_of(needed.level) +
                                   ", which comes into force when the upgrade has ended"};
}

Status ServerLevels::check_job(const model::Job& job) const {
  if (common() >= kOwnLevel) return Unit{};
  model::JobRegistered event;
  event.job = job;
  return check(std::move(event));
}

Status ServerLevels::check_forwarded(const Command& command, const ServerId& leader) const {
  const auto known = std::max(common(), level_of(leader));
  if (known >= kOwnLevel) return Unit{};
  const auto needed = level_of_command(command);
  if (needed.level <= known) return Unit{};
  const auto peer = std::ranges::find(configuration_.peers, leader, &raft::Peer::id);
  // A server that has just joined or started learns both in a moment.
  if (peer == configuration_.peers.end() || !announced_.contains(leader))
    return Error{Errc::no_leader, "the leader has not announced its release yet"};
  return refusal(needed, *peer);
}

Error ServerLevels::refusal(const model::NeededLevel& needed, const raft::Peer& behind) const {
  return {Errc::rejected, needed.feature + " needs release " + release_of(needed.level) +
                              " on all servers, and " + describe(behind) + ": upgrade or remove it first"};
}

Status check_admission(FeatureLevel in_force, const std::string& server, FeatureLevel level) {
  TRY(check_not_too_old("server " + server, level));
  if (level >= in_force) return Unit{};
  return Error{Errc::rejected, "server " + server + " cannot join: the cluster uses features of release " +
                                   release_of(in_force) + ", and the server runs an earlier one"};
}

}  // namespace core::server

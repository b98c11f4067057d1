// SPDX-License-Identifier: MPL-2.0
// The feature levels of the servers in the Raft configuration, and the gate that every event passes: the
// leader writes nothing that one of them cannot apply.
//
// A server announces its level when a connection to it is made, so before it is sent an entry. One that has
// not been reached counts as kOldestLevel, since older ones are refused.
#pragma once

#include <map>

#include "core/model/log/needed_level.h"
#include "core/server/types.h"

namespace core::server {

class ServerLevels {
 public:
  ServerLevels(const ServerId& self, raft::Configuration configuration);

  void use(raft::Configuration configuration);
  const raft::Configuration& configuration() const { return configuration_; }
  void add(ServerAnnounced announced);
  // The level in force in the state: no server below it is admitted, so none has to be asked.
  void set_in_force(FeatureLevel level) { in_force_ = level; }
  // While an upgrade can still be undone, nothing of a higher level is written, whatever the servers have.
  void set_ceiling(std::optional<FeatureLevel> level) { ceiling_ = level; }

  // Empty if the server has not announced it.
  std::string name_of(const ServerId& server) const {
    const auto found = announced_.find(server);
    return found == announced_.end() ? "" : found->second.name;
  }

  // The highest level that all servers have.
  FeatureLevel common() const { return std::max(in_force_, usable()); }
  FeatureLevel in_force() const { return in_force_; }
  // The level that is to come into force, if all servers have a higher one than the state.
  std::optional<FeatureLevel> raise() const;
  // Errc::rejected, with the name of a server that cannot apply the event.
  Status check(const model::Event& event) const;
  // The same for the event that would register the job.
  Status check_job(const model::Job& job) const;
  // The same refusal if the leader cannot know the command or one of its members: it would ignore the member,
  // and report success.
  Status check_forwarded(const Command& command, const ServerId& leader) const;

 private:
  FeatureLevel usable() const { return std::min(lowest_, ceiling_.value_or(lowest_)); }
  FeatureLevel level_of(const ServerId& server) const;
  void find_lowest();
  std::string describe(const raft::Peer& server) const;
  Error refusal(const model::NeededLevel& needed, const raft::Peer& behind) const;

  raft::Configuration configuration_;
  std::map<ServerId, ServerAnnounced> announced_;
  FeatureLevel in_force_ = kOldestLevel, lowest_ = kOwnLevel;
  std::optional<FeatureLevel> ceiling_;
};

// Errc::rejected if a server of this level must not join a cluster in which `in_force` holds.
Status check_admission(FeatureLevel in_force, const std::string& server, FeatureLevel level);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The leader's watch over the disks and clocks of all servers. In each round it asks every server, and stores
// the conditions if they differ from the stored ones. A new leader starts from those, so an election neither
// ends a condition nor begins it again.
//
// A clock is compared with the median of the servers' clocks, so the leader may be the one that is wrong.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/id.h"
#include "core/model/settings/server_conditions.h"
#include "core/watch/machine_watch.h"

namespace core::watch {

// A server's answer to the leader.
struct ServerFacts {
  std::string id, name;
  WallTime time;
  std::vector<DiskSpace> disks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ServerFacts::id);
    visit("Name", &ServerFacts::name);
    visit("Time", &ServerFacts::time);
    visit("Disks", &ServerFacts::disks);
  }
};

class ServerWatch {
 public:
  static constexpr Duration kRound = std::chrono::seconds(4);

  struct Answered {
    ServerFacts facts;
    Duration clock_lead{};  // over the leader's clock
  };
  // All servers of the configuration by id, the leader too; empty for one that did not answer.
  using Round = std::map<std::string, std::optional<Answered>>;

  // When to begin the next round, which ends with advance() or rest().
  Instant next_deadline() const { return next_round_; }
  // The record to store, if it differs. A server that did not answer keeps its conditions.
  std::optional<model::ServerConditions> advance(const Round& round, const model::ServerConditions& stored,
                                                 Instant now, WallTime wall);
  // This server does not lead, or the cluster cannot store conditions yet.
  void rest(Instant now);

 private:
  std::map<std::string, MachineWatch> machines_;
  Instant next_round_ = Instant::min();
};

}  // namespace core::watch

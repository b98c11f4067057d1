// SPDX-License-Identifier: MPL-2.0
// All that a history consists of: servers, machines, their storage, and what is known of them from outside.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "tests/sim/cluster.h"
#include "tests/sim/fleet/machine.h"
#include "tests/sim/fleet/observed.h"
#include "tests/sim/fleet/volumes/ledger.h"
#include "tests/sim/fleet/volumes/repository.h"

namespace sim::fleet {

using client::Done;
using core::server::Answer;
using core::server::Command;

// The storage behind the CSI plugin.
struct Disks {
  bool has_controller = false;
  Store data;                                                              // of kVolume
  std::map<std::string, std::map<std::string, std::string>> secrets = {};  // as stored, by volume
};
// The controller refuses to validate a volume whose secret "password" begins with this.
inline constexpr std::string_view kWrongPassword = "wrong";

struct Fleet {
  Fleet(World& in, Cluster& servers);

  // Fails the run unless `breach` is empty.
  void require(std::string breach) const {
    if (!breach.empty()) world.fail(std::move(breach));
  }
  // The machine that has this node's identity and is no clone; null if there is none.
  Machine* machine_of(const core::NodeId& node) const;

  // Has this server, which may be null or down, serve a request. It is always answered, if only by a timeout.
  void ask(Node* server, const Renewer::Serve& serve, Done<Answer> done);
  // The same for a command, through this server or any.
  void submit(Node* server, Command command, Done<Answer> done);
  void submit(Command command, Done<Answer> done) {
    submit(cluster.any(), std::move(command), std::move(done));
  }
  // The same until it succeeds.
  void insist(const Command& command, std::function<void(const Answer&)> then = {});
  // Calls `then` as soon as `reached` is true.
  void await(std::function<bool()> reached, std::function<void()> then);

  World& world;
  Cluster& cluster;
  Observed observed;
  Writes writes;
  VolumeLedger volumes{*this};
  Repository repository;
  bool troubled = false;        // disks and steps of backups fail now and then
  bool has_containers = false;  // a group of Service::named has an image from a registry
  bool has_resets = false;      // machines with volumes are reset, and join again
  Disks disks;
  Authority authority{*this};
  std::vector<std::unique_ptr<Machine>> machines, clones;
  std::vector<std::unique_ptr<Machine>> lost;  // they never return
};

}  // namespace sim::fleet

// SPDX-License-Identifier: MPL-2.0
// Users who push, use and delete images, and the Depot of each machine with its blobs. Does what
// agent/features/images/client does, over a network that drops and damages parts, and checks the leader's
// ImageUpkeep and KeptImageUpkeep.
#pragma once

#include "core/features/images/client/depot.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Images {
 public:
  explicit Images(Fleet& fleet) : fleet_(fleet) {}

  // Call every second: follows the agents' lives and their assignments.
  void look();
  void strike(core::Rng rng);
  void calm() { calm_ = true; }
  // Each image that can be had is on two nodes, and none is left that nothing needs.
  std::string check_converged() const;

 private:
  using Depot = core::client::depot::Depot;
  using BlobKey = core::client::depot::BlobKey;
  struct File {
    std::uint64_t size = 0;
    bool whole = false, damaged = false;
  };
  struct Host {
    std::map<BlobKey, File> files;
    bool was_short = false;   // of disk space
    std::uint64_t agent = 0;  // the number of the one for which `depot` runs; 0: none
    std::unique_ptr<client::Stepper<Depot>> depot;
    std::unique_ptr<client::Timers> timers;
  };

  void push(core::Rng& rng);
  void run_job(core::Rng& rng);
  void need(core::Rng& rng);
  void carry_out(Machine& machine, core::client::depot::Output& out);
  void begin(Machine& machine, core::CallId call, const core::client::depot::Request& request);
  core::Result<core::client::depot::Copied> copy(Machine& machine, const core::client::depot::Copy& request);
  void sweep(Machine& machine, const core::client::depot::Sweep& request);
  core::Result<core::client::depot::Exported> export_image(Machine& machine,
                                                           const core::model::ImageExport& order);
  std::string check_kept() const;
  bool has_all(const Machine& machine, const core::model::ImageContent& content) const;
  bool reaches_leader(const Machine& machine) const;

  Fleet& fleet_;
  std::map<std::string, Host> hosts_;                          // by the machine's name
  std::map<std::string, core::model::ImageContent> contents_;  // by digest
  core::client::depot::Ticket last_ticket_ = 0;
  bool calm_ = false;
};

}  // namespace sim::fleet

// SPDX-License-Identifier: MPL-2.0
// Carries out the calls of an agent's Syncer, VolumeMover, WriteWatch, Snapshotter and StartHold. It decides
// nothing.
#pragma once

#include "core/features/volumes/client/snapshots/snapshotter.h"
#include "core/features/volumes/client/snapshots/start_hold.h"
#include "core/features/volumes/client/syncer.h"
#include "core/features/volumes/client/volume_mover.h"
#include "core/features/volumes/client/write_watch.h"
#include "tests/sim/fleet/volumes/backup_io.h"
#include "tests/sim/fleet/volumes/standby_io.h"

namespace sim::fleet {

class VolumeIo {
 public:
  VolumeIo(Machine& machine, AgentProcess& process, Link& link, Link::Tell tell);

  // The engine fills the task's empty volumes of instances from its image, or from an image without files.
  void before_start(const core::client::StartTask& order);
  void after_start(const core::client::TaskTransition& transition);
  StandbyIo& standbys() { return standbys_; }
  bool may_start(const core::model::Allocation& alloc) const {
    return standbys_.may_start(alloc) && hold_.machine().may_start(alloc);
  }
  // Fails the run if the first start comes before the snapshot for its deployment.
  void check_start(const core::client::StartTask& order) const;

 private:
  using Syncer = core::client::volumes::Syncer;
  using Mover = core::client::VolumeMover;
  using Watch = core::client::volumes::WriteWatch;
  using Snapshotter = core::client::snapshots::Snapshotter;
  using StartHold = core::client::snapshots::StartHold;

  void carry_out(const Syncer::Output& out);
  void start(core::CallId call, const Syncer::Request& request);
  void carry_out(const Mover::Output& out);
  void carry_out(const Watch::Output& out);
  void carry_out(const Snapshotter::Output& out);
  void carry_out(const StartHold::Output& out);
  void copy(core::CallId call, const Mover::Copy& pass);
  core::Result<Store> read_source(const Mover::Copy& pass) const;

  Machine& machine_;
  VolumeTools tools_;
  Link::Tell tell_;
  std::set<core::CallId> passes_;  // that are not cancelled
  client::Stepper<core::client::volumes::Syncer> syncer_;
  client::Stepper<core::client::VolumeMover> mover_;
  client::Stepper<core::client::volumes::WriteWatch> watch_{
      machine_.fleet.world,
      [this](Watch::Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); }};
  client::Stepper<Snapshotter> snapshotter_{
      machine_.fleet.world,
      [this](Snapshotter::Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); },
      machine_.node.id};
  client::Stepper<StartHold> hold_{machine_.fleet.world, [this](StartHold::Output& out) {
                                     tools_.process.when_awake([this, out] { carry_out(out); });
                                   }};
  std::map<core::AllocId, core::Instant> first_starts_;
  BackupIo backups_{tools_};
  StandbyIo standbys_{tools_, [this] { syncer_.tell(Syncer::Imported{}); }};
};

}  // namespace sim::fleet

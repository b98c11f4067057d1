// SPDX-License-Identifier: MPL-2.0
// The leader's duty that keeps a VolumeDeployment for each volume with snapshots and each job that uses it.
// It also removes the inventories of nodes that are gone.
#pragma once

#include <optional>

#include "core/features/volumes/model/inventory.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class DeploymentSnapshots {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  model::RecordsChanged advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::RecordKey> agenda;

 private:
  bool any_ = false;  // a volume has snapshots, or has had them since the last look
};

}  // namespace core::server

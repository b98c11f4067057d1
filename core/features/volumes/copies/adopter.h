// SPDX-License-Identifier: MPL-2.0
// The leader's duty after the servers were restored from an older snapshot: it adopts the copy that has all
// writes to a volume, and holds a volume whose copies differ. It also clears the way for an undelete.
#pragma once

#include <vector>

#include "core/features/volumes/copies/survey.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class Adopter {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  std::vector<model::Event> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::RecordKey> agenda;
};

}  // namespace core::server

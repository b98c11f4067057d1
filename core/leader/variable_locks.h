// SPDX-License-Identifier: MPL-2.0
// When locks of variables lapse. Holders renew them at the leader, which keeps the times in memory: only the
// end of a lock is written.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::leader {

class VariableLocks {
 public:
  // A new leader does not know when locks were renewed, or when they lapsed: each gets its full time again.
  void rebuild(const model::StateView& view, Instant now);
  // Each write by its holder renews a lock too.
  void on_change(const model::Change& change, Instant now);
  // REQUIRES: the caller holds the lock. Errc::conflict: too late, the end of the lock is being written.
  Status renew(const model::VariableKey& variable, Instant now);
  // For a leader that could not hear the renewals.
  void renew_all(Instant now);
  // The locks that lapse now, and those whose delay is over.
  std::vector<model::VariableUnlocked> take_due(const model::StateView& view, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  Agenda<model::VariableKey> agenda;

 private:
  enum class Phase { held, ending, delayed };
  void note(const model::Variable& variable, Instant now);
  void forget(const model::VariableKey& variable);

  struct Known {
    Phase phase = Phase::held;
    Duration ttl{};
  };
  std::map<model::VariableKey, Known> locks_;
};

}  // namespace core::leader

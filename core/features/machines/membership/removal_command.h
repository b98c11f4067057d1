// SPDX-License-Identifier: MPL-2.0
// The command that starts the removal of a machine. core/features/machines/removal decides it and carries it
// out.
#pragma once

#include <optional>

#include "core/base/feature_level.h"
#include "core/features/machines/model/removal.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Answered once the removal is stored; model::find_removal() shows its progress. If the removal is under way
// already, only the given options change. Errc::conflict if data would be lost and `force` is not set.
struct RemoveMachine {
  static constexpr const char* kName = "Cluster.RemoveMachine";
  static constexpr std::uint16_t kMethod = 110;
  static constexpr FeatureLevel kSince = kLevel4;
  model::MachineIds machine;
  std::optional<Duration> deadline = {};  // as DrainStrategy::deadline; unset: kRemovalDeadline
  bool force = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Machine", &RemoveMachine::machine);
    visit("Deadline", &RemoveMachine::deadline);
    visit("Force", &RemoveMachine::force);
  }
};
inline constexpr Duration kRemovalDeadline = std::chrono::hours(1);

Result<Prepared> prepare(const RemoveMachine& command, Setting& s);

}  // namespace core::server

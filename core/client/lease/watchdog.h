// SPDX-License-Identifier: MPL-2.0
// The step function with which a supervisor holds the lease of its task. All times are on the clock of
// Lease::ends.
//
//   Free <─> Held ─> Ending ─> Over
#pragma once

#include <optional>
#include <variant>

#include "core/client/lease/lease.h"

namespace core::client {

class LeaseWatchdog {
 public:
  // Replaces the lease, also by a shorter one or by none. Ignored once the task was told to end.
  struct Renewed {
    std::optional<Lease> lease;
  };
  struct Woke {};
  using Input = std::variant<Renewed, Woke>;
  enum class Output { nothing, signal, kill };

  // Only Woke ends a lease, so that all renewals that have arrived can be fed first.
  [[nodiscard]] Output step(const Input& input, Instant now);
  std::optional<Instant> next_deadline() const;
  bool ran_out() const {
    return std::holds_alternative<Ending>(state_) || std::holds_alternative<Over>(state_);
  }

 private:
  struct Free {};
  struct Held {
    Lease lease;
  };
  struct Ending {
    Instant kill_at;
  };
  struct Over {};
  using State = std::variant<Free, Held, Ending, Over>;

  State state_;
};

// The former name, for older files only.
using LeaseKeeper = LeaseWatchdog;

}  // namespace core::client

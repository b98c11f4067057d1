// SPDX-License-Identifier: MPL-2.0
// Decides when to ask a source for servers. If no server was ever known: at once, and repeatedly until one
// is. Later: only if none has been known for a while, since a leader that is just being replaced does not
// count as lost. No I/O.
#pragma once

#include <chrono>
#include <optional>

#include "core/base/backoff.h"
#include "core/base/time.h"

namespace agent::discovery {

class Need {
 public:
  struct Rules {
    core::Duration patience{};  // how long to wait without a server, if one was known before
    core::Duration pause = std::chrono::seconds(3);
    // After failures, the pause doubles from the first to the second of these: the source may still
    // be starting.
    core::Duration pause_after_failure = std::chrono::seconds(1);
    core::Duration pause_after_failures = std::chrono::seconds(9);
  };
  Need(Rules rules, core::Instant now)
      : rules_(rules),
        retry_(rules.pause_after_failure, rules.pause_after_failures),
        next_look_(now),
        not_before_(now) {}

  // Whether to ask now. `alone`: no server is known. If this returns true, call answered() afterwards.
  [[nodiscard]] bool look(bool alone, core::Instant now);
  void answered(bool failed, core::Instant now);
  // When to call look() again; nullopt while an answer is expected.
  std::optional<core::Instant> next_look() const;

 private:
  Rules rules_;
  core::Backoff retry_;
  bool asking_ = false;
  bool known_ = false;  // a server was known at some time
  std::optional<core::Instant> alone_since_;
  core::Instant next_look_, not_before_;
};

}  // namespace agent::discovery

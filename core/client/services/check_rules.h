// SPDX-License-Identifier: MPL-2.0
// Derives a check's status and the restart of its task from the sequence of its results.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "core/model/alloc/check.h"
#include "core/model/job/service.h"

namespace core::client::services {

using model::CheckStatus;

// Changes the status only after the required number of consecutive results.
class Verdict {
 public:
  explicit Verdict(const model::ServiceCheck& check);

  CheckStatus on_result(CheckStatus result);
  CheckStatus status() const { return status_; }

 private:
  std::int64_t successes_needed_, failures_needed_;
  std::int64_t successes_ = 0, failures_ = 0;  // consecutive results
  CheckStatus status_ = CheckStatus::pending;
};

// Decides which status of a check is reported to the servers, so that a flapping check cannot flood their
// log. A failure is reported at once. A recovery is reported when it has lasted, for twice as long after each
// relapse.
class Damper {
 public:
  explicit Damper(CheckStatus reported) : reported_(reported) {}
  // Returns true if reported() has changed.
  bool on_result(CheckStatus status, Instant now);
  CheckStatus reported() const { return reported_; }  // never `warning`

 private:
  CheckStatus reported_;
  Duration hold_{};
  std::optional<Instant> passing_since_, recovered_at_;
};

// check_restart: restarts a task whose check has been unhealthy for too long.
class RestartClock {
 public:
  RestartClock(model::CheckRestart rules, Duration interval, Instant now);

  // Returns true if the task must be restarted now.
  bool on_result(CheckStatus status, Instant now);
  // Call when the task starts: earlier results no longer count.
  void begin(Instant now);

 private:
  model::CheckRestart rules_;
  Duration tolerated_;
  Instant counts_from_;
  std::optional<Instant> bad_since_;
};

}  // namespace core::client::services

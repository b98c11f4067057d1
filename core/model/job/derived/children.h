// SPDX-License-Identifier: MPL-2.0
// Jobs that start child jobs: periodic jobs at set times, parameterized jobs when they are dispatched. A
// child is a separate job, whose id is the parent's id and a suffix.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/rng.h"
#include "core/model/job/job.h"

namespace core::model {

// The first time after `after` at which a child is due; nullopt if the job is not periodic, is stopped or
// disabled, or has no further launch. REQUIRES: validate()d.
std::optional<WallTime> next_launch(const Job& job, WallTime after);

// All launches due by this time were handled. Nullopt if no launch was handled yet, or if the time is a day
// or more after `now`: then a server's clock was wrong when it was written, and it would block all launches
// until that day.
std::optional<WallTime> launched_until(const Job& job, WallTime now);

// "ID/periodic-1700000000".
JobId periodic_id(const Job& parent, WallTime launch);
Job periodic_child(const Job& parent, WallTime launch);

struct Dispatch {
  JobId id;                            // "ID/dispatch-1700000000-0123abcd"
  std::optional<std::string> payload;  // base64
  std::map<std::string, std::string> meta;
  std::string token;          // empty: none
  std::int64_t priority = 0;  // 0: the parent's
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Dispatch::id);
    visit("Payload", &Dispatch::payload);
    visit("Meta", &Dispatch::meta);
    visit("Token", &Dispatch::token);
    visit("Priority", &Dispatch::priority);
  }
};
// "ID/dispatch-PREFIX-1700000000-0123abcd"; the prefix may be empty.
JobId dispatch_id(const Job& parent, const std::string& prefix, WallTime now, Rng& rng);
Job dispatched_child(const Job& parent, const Dispatch& dispatch);
// Whether the parent accepts this payload, metadata and priority.
Status check_dispatch(const Job& parent, const Dispatch& dispatch);

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// Keeps one caller's flood of new work from shutting out the other callers.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "core/base/time.h"
#include "core/model/log/origin.h"

namespace core::server {

// A token, or the address of requests that have none. Zero stands for the nodes and servers.
using CallerId = std::uint64_t;
CallerId caller_id(std::string_view token, std::string_view address);
inline CallerId caller_id(const model::Origin& origin) { return caller_id(origin.accessor, origin.address); }

// How much new work the leader has lately accepted of each caller.
class Shares {
 public:
  void add(CallerId caller, Instant now);
  // Whether the caller has had less than half of an equal share. Such callers together thus add at most half
  // as much as all have, so the work still shrinks while the others are refused.
  bool is_small(CallerId caller) const;

 private:
  std::map<CallerId, std::uint64_t> counts_;
  std::uint64_t total_ = 0;
  Instant halve_at_ = Instant::min();
};

// The callers whose job has just been refused. Their next jobs would be too, so a server need not parse or
// forward them.
class RecentRefusals {
 public:
  void add(CallerId caller, std::int64_t priority, Instant now);
  bool covers(CallerId caller, std::int64_t priority, Instant now) const;

 private:
  struct Refusal {
    Instant until;
    std::int64_t priority = 0;
  };
  std::map<CallerId, Refusal> refusals_;
};

// The job's priority, as far as a search in the request's JSON text tells.
std::int64_t stated_priority(std::string_view request);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// Limits of a server that has more work than it can do.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Overload

/// Queue of requests that counts as overload | over {} of one kind, for {} without a break
inline constexpr size_t kShortQueueMax = 64;
inline constexpr Duration kBurstMax = 2s;
/// Time that a request waits in such a queue | {}, and {} for reports and fetches of nodes; then it is
/// refused
inline constexpr Duration kQueueWaitMax = 500ms, kNodeWaitMax = 10s;
/// Reports of nodes that a server passes to the log at a time | {}, and as many registrations; others wait
inline constexpr size_t kReportsInFlightMax = 256;
/// Writes that wait to be applied | when over {} do, and one for {}, new jobs and variables get status 429
inline constexpr size_t kUnappliedWritesMax = 512;
inline constexpr Duration kUnappliedMax = 1s;
/// Evaluations that wait for a scheduler | when over {} do, and the next one for {}, new jobs get status 429
inline constexpr size_t kReadyEvalsMax = 1024;
inline constexpr Duration kEvalWaitMax = 2s;
/// Callers whose shares of new work the leader tells apart | {}; further ones are refused with the flood
inline constexpr size_t kCallersWithShareMax = 1024;
/// Time after a refused job in which a server refuses that caller's next jobs unread
inline constexpr Duration kRefusalHolds = 250ms;
/// Turn of a server's event loop for which the other servers wait
inline constexpr Duration kStuckMax = 10s;
/// Pause of the schedulers after a batch, while a server is behind
inline constexpr Duration kSchedulingPauseMax = 2s;
/// Time for which a client waits at its server for a leader | {}, and at most 40 % of `heartbeat_grace`
inline constexpr Duration kStayWithServerMax = 4s;
/// Time for which a command repeats a request after status 429
inline constexpr Duration kBusyRetriesMax = 1min;

/// # Internal

// The time for requests in one turn of a server's loop.
inline constexpr Duration kTurnSlice = 10ms;
inline constexpr size_t kPlacementsInFlightMax = 8192;
inline constexpr size_t kApplyBatchBytesMax = 4 * kMiB;

}  // namespace core::limits

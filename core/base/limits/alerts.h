// SPDX-License-Identifier: MPL-2.0
// Limits of stored receivers, e-mail, heartbeats and outages.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Receivers of alerts

/// Stored receivers | {}; {} for the name, and {} for all settings of one
inline constexpr size_t kReceiversMax = 50, kReceiverNameBytesMax = 64, kReceiverBytesMax = 32 * kKiB;
/// Recipients of an e-mail; its text | {}; {}, further alerts follow in the next
inline constexpr size_t kMailRecipientsMax = 20, kAlertMailBytesMax = 64 * kKiB;
/// Time for a mail server to take a message; one of its replies | {}; {}
inline constexpr Duration kMailTimeMax = 1min;
inline constexpr size_t kMailReplyBytesMax = 16 * kKiB;
/// Heartbeat URL | is called every {}, or {} after a failure; it is a problem after failing for {}
inline constexpr Duration kAlertHeartbeatEvery = 1min, kAlertHeartbeatRetry = 15s,
                          kAlertHeartbeatGrace = 1min;
/// Time after its start for which a server does not count the lack of a leader
inline constexpr Duration kAlertStartGrace = 30s;
/// Shortest outage that is recorded | {}; it may be overstated by {}
inline constexpr Duration kOutageMin = 1min, kOutageMarkEvery = 10s;

}  // namespace core::limits

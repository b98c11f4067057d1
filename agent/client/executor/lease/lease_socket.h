// SPDX-License-Identifier: MPL-2.0
// How a lease reaches the process that holds it: as a datagram to a socket in the task's control directory.
// So an agent renews leases before it has found its tasks again, and never waits for a holder. Supervisors of
// release 0.3 have no such socket.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agent/client/posix.h"
#include "core/client/lease/watchdog.h"

namespace agent::client {

// CLOCK_BOOTTIME, the clock of leases.
core::Instant boot_time();

// Sent as JSON, so that releases can add members.
struct LeaseNote {
  std::int64_t ends_ns = 0, grace_ns = 0;  // ends_ns 0: the task has no lease
  // Only for a guard. A note with one of these is no renewal.
  std::int64_t pid = 0, signal = 0;  // of the container, which runs now; grace_ns is its kill_timeout
  bool signaled = false;             // the agent has sent the kill signal
  bool over = false;                 // the container has ended
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ends", &LeaseNote::ends_ns);
    visit("Grace", &LeaseNote::grace_ns);
    visit("Pid", &LeaseNote::pid);
    visit("Signal", &LeaseNote::signal);
    visit("Signaled", &LeaseNote::signaled);
    visit("Over", &LeaseNote::over);
  }
  static LeaseNote of(const std::optional<core::client::Lease>& lease);
  std::optional<core::client::Lease> lease() const;
};

// Takes the place of the socket of an earlier holder.
core::Result<posix::Descriptor> open_lease_socket(const std::string& control_dir);
// Errc::not_found: no process holds a lease there.
core::Status send_lease_note(const std::string& control_dir, const LeaseNote& note);
// Nothing if no note waits.
std::optional<LeaseNote> receive_lease_note(int socket);

// The timeout for a poll() that ends at the watchdog's deadline; -1 if it has none.
int lease_wait_ms(const core::client::LeaseWatchdog& watchdog);

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/lease/lease_socket.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "core/base/fields.h"

namespace agent::client {
namespace {

constexpr const char* kLeaseSocket = "lease";
// The timeout of poll() stands still while the machine is suspended.
constexpr std::chrono::milliseconds kLeaseLook{250};

// A socket's path may be too long for an address, so the path of the directory's descriptor is used.
sockaddr_un lease_address(const posix::Descriptor& directory) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  ("/proc/self/fd/" + std::to_string(directory.number()) + "/" + kLeaseSocket)
      .copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

posix::Descriptor datagram_socket() {
  return posix::Descriptor(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

}  // namespace

core::Instant boot_time() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return core::Instant(std::chrono::seconds(now.tv_sec) + core::Duration(now.tv_nsec));
}

LeaseNote LeaseNote::of(const std::optional<core::client::Lease>& lease) {
  return lease ? LeaseNote{lease->ends.time_since_epoch().count(), lease->grace.count()} : LeaseNote{};
}

std::optional<core::client::Lease> LeaseNote::lease() const {
  if (ends_ns == 0) return std::nullopt;
  return core::client::Lease{core::Instant(core::Duration(ends_ns)), core::Duration(grace_ns)};
}

core::Result<posix::Descriptor> open_lease_socket(const std::string& control_dir) {
  TRY(const auto directory, posix::open_directory(control_dir));
  auto socket = datagram_socket();
  const auto address = lease_address(directory);
  ::unlinkat(directory.number(), kLeaseSocket, 0);
  if (::bind(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return posix::failure("bind the lease socket in " + control_dir);
  return socket;
}

core::Status send_lease_note(const std::string& control_dir, const LeaseNote& note) {
  TRY(const auto directory, posix::open_directory(control_dir));
  const auto socket = datagram_socket();
  const auto address = lease_address(directory);
  const auto text = core::to_json(note);
  if (::sendto(socket.number(), text.data(), text.size(), MSG_NOSIGNAL,
               reinterpret_cast<const sockaddr*>(&address), sizeof address) >= 0)
    return core::ok_status();
  if (errno == ECONNREFUSED) errno = ENOENT;  // its holder has ended
  return posix::failure("send to the lease socket in " + control_dir);
}

std::optional<LeaseNote> receive_lease_note(int socket) {
  char text[512];
  for (ssize_t n = 0; (n = ::recv(socket, text, sizeof text, MSG_DONTWAIT)) >= 0;)
    if (const auto note = core::from_json<LeaseNote>(std::string_view(text, static_cast<std::size_t>(n)));
        note.ok())
      return *note;
  return std::nullopt;
}

int lease_wait_ms(const core::client::LeaseWatchdog& watchdog) {
  const auto deadline = watchdog.next_deadline();
  if (!deadline) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(*deadline - boot_time());
  return static_cast<int>(std::clamp(left, std::chrono::milliseconds(0), kLeaseLook).count());
}

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/lease_guard.h"

#include <csignal>

#include "agent/client/drivers/launcher.h"
#include "agent/client/drivers/signals.h"
#include "agent/client/executor/lease/guard.h"
#include "agent/client/executor/lease/lease_socket.h"

namespace agent::client::docker {

// The lease waits in the socket before the guard exists, so that no guard is ever without one.
core::Status LeaseGuard::start(const std::string& container) {
  const auto lease = spec_.current_lease();
  if (!lease) return core::ok_status();
  TRY(posix::make_directories(spec_.dirs.control, 0700));
  TRY(const auto socket, open_lease_socket(spec_.dirs.control));
  TRY(send_lease_note(spec_.dirs.control, LeaseNote::of(lease)));
  TRY(auto starter,
      net::uv::Process::spawn(
          loop_,
          {.file = "/proc/self/exe",
           .args = {"nomad", "executor", kGuard, engine_.server.host, std::to_string(engine_.server.port),
                    container, std::to_string(signal_number(spec_.stop.signal).value_or(SIGTERM)), mark()},
           .env = loader_environment(),
           .cwd = "/",
           .stdio = {-1, -1, -1, socket.number()},
           .detached = true},
          [](net::uv::ProcessExit) {}));
  starter_.emplace(std::move(starter));
  return core::ok_status();
}

void LeaseGuard::on_running(const core::client::container::Inspection& found, int signal) const {
  if (signal == 0) signal = signal_number(found.config.stop_signal).value_or(SIGTERM);
  (void)send_lease_note(spec_.dirs.control,
                        {.grace_ns = spec_.stop.timeout.count(), .pid = found.state.pid, .signal = signal});
}

void LeaseGuard::on_signaled() const { (void)send_lease_note(spec_.dirs.control, {.signaled = true}); }

bool LeaseGuard::finish() const {
  (void)send_lease_note(spec_.dirs.control, {.over = true});
  return posix::exists(mark());
}

std::string LeaseGuard::mark() const {
  return spec_.dirs.control + "/lease_ended." + std::to_string(spec_.run);
}

}  // namespace agent::client::docker

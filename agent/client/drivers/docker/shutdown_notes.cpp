// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/shutdown_notes.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <format>

#include "agent/client/drivers/signals.h"
#include "agent/client/posix.h"
#include "core/container/docker_request.h"

namespace agent::client::docker {
namespace {

constexpr const char* kEndedList = "/var/lib/nomad-tasks/ended";
constexpr const char* kStopNotes = "/run/nomad-tasks";  // "SIGNAL SECONDS", named by the container's id

std::int64_t stop_seconds(core::Duration timeout) {
  return std::max(std::chrono::ceil<std::chrono::seconds>(timeout), core::container::kEngineStopTimeout)
      .count();
}

}  // namespace

std::string ended_before_shutdown() {
  auto text = posix::read_file(kEndedList);
  return text.ok() ? std::move(*text) : "";
}

core::Status note_stop(const core::client::container::Inspection& found, int signal, core::Duration timeout) {
  const auto created = signal_number(found.config.stop_signal).value_or(SIGTERM);
  if (signal == 0) signal = created;
  const auto seconds = stop_seconds(timeout);
  if (signal == created && seconds == found.config.stop_timeout.value_or(stop_seconds({}))) {
    remove_stop_note(found.id);
    return core::ok_status();
  }
  TRY(posix::make_directories(kStopNotes, 0700));
  return posix::replace_file(kStopNotes, found.id, std::format("{} {}\n", signal, seconds), false);
}

void remove_stop_note(const std::string& container) {
  ::unlink(std::format("{}/{}", kStopNotes, container).c_str());
}

}  // namespace agent::client::docker

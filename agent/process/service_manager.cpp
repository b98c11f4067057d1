// SPDX-License-Identifier: MPL-2.0
#include "agent/process/service_manager.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstring>

#include "core/base/assert.h"
#include "core/base/text/integer.h"
#include "net/uv/pipe.h"

namespace agent {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kStartMax = 10min;
constexpr timeval kSendMax{.tv_sec = 1, .tv_usec = 0};  // a manager that does not read must not block us

std::string microseconds(core::Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::microseconds>(time).count());
}

}  // namespace

ServiceManager::ServiceManager(const Variable& variable) {
  const auto text = [&](const char* name) {
    const char* value = variable(name);
    return std::string(value == nullptr ? "" : value);
  };
  const auto us = std::to_string(::getpid());
  socket_ = text("NOTIFY_SOCKET");
  journal_ = text("JOURNAL_STREAM");
  // Shells and their children inherit INVOCATION_ID, so it is not enough. SYSTEMD_EXEC_PID names the
  // service's main process, but only since systemd 248.
  const auto named = text("SYSTEMD_EXEC_PID");
  started_us_ = named.empty() ? !text("INVOCATION_ID").empty() && ::getppid() == 1 : named == us;
  const auto watchdog = core::parse_integer<std::int64_t>(text("WATCHDOG_USEC"));
  const auto watched = text("WATCHDOG_PID");
  if (watchdog && *watchdog > 0 && (watched.empty() || watched == us))
    alive_every_ = std::chrono::microseconds(*watchdog) / 2;
}

// Sends one datagram. Errors are ignored: the agent runs with or without a manager that listens.
void ServiceManager::tell(const std::string& lines) const {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_.size() < 2 || socket_.size() >= sizeof address.sun_path ||
      (socket_[0] != '/' && socket_[0] != '@'))
    return;
  std::memcpy(address.sun_path, socket_.data(), socket_.size());
  if (socket_[0] == '@') address.sun_path[0] = '\0';  // an abstract name: it has no terminating zero
  const net::uv::Descriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (socket.number() < 0) return;
  (void)::setsockopt(socket.number(), SOL_SOCKET, SO_SNDTIMEO, &kSendMax, sizeof kSendMax);
  const auto size = offsetof(sockaddr_un, sun_path) + socket_.size() + (socket_[0] == '@' ? 0 : 1);
  (void)::sendto(socket.number(), lines.data(), lines.size(), MSG_NOSIGNAL,
                 reinterpret_cast<const sockaddr*>(&address), static_cast<socklen_t>(size));
}

void ServiceManager::starting() const { tell("EXTEND_TIMEOUT_USEC=" + microseconds(kStartMax)); }

void ServiceManager::ready(std::string_view status) const { tell("READY=1\nSTATUS=" + std::string(status)); }

void ServiceManager::reloading(core::Duration monotonic) const {
  tell("RELOADING=1\nMONOTONIC_USEC=" + microseconds(monotonic));
}

void ServiceManager::stopping() const { tell("STOPPING=1"); }

void ServiceManager::alive() const { tell("WATCHDOG=1"); }

void ServiceManager::end_us_after(core::Duration time) const {
  if (!alive_every_)
    tell("WATCHDOG_USEC=" + microseconds(time));  // otherwise a program that hangs is ended anyway
}

bool ServiceManager::keeps_log_of(int descriptor) const {
  struct stat info {};
  if (journal_.empty() || ::fstat(descriptor, &info) != 0) return false;
  return journal_ == std::to_string(info.st_dev) + ":" + std::to_string(info.st_ino);
}

std::string_view journal_prefix(core::Level level) {
  switch (level) {
    case core::Level::trace:
    case core::Level::debug:
      return "<7>";
    case core::Level::info:
      return "<6>";
    case core::Level::warn:
      return "<4>";
    case core::Level::error:
      return "<3>";
  }
  UNREACHABLE();
}

}  // namespace agent

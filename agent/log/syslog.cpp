// SPDX-License-Identifier: MPL-2.0
#include "agent/log/syslog.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

namespace agent {
namespace {

constexpr std::pair<std::string_view, int> kFacilities[] = {
    {"KERN", LOG_KERN},     {"USER", LOG_USER},     {"MAIL", LOG_MAIL},         {"DAEMON", LOG_DAEMON},
    {"AUTH", LOG_AUTH},     {"SYSLOG", LOG_SYSLOG}, {"LPR", LOG_LPR},           {"NEWS", LOG_NEWS},
    {"UUCP", LOG_UUCP},     {"CRON", LOG_CRON},     {"AUTHPRIV", LOG_AUTHPRIV}, {"FTP", LOG_FTP},
    {"LOCAL0", LOG_LOCAL0}, {"LOCAL1", LOG_LOCAL1}, {"LOCAL2", LOG_LOCAL2},     {"LOCAL3", LOG_LOCAL3},
    {"LOCAL4", LOG_LOCAL4}, {"LOCAL5", LOG_LOCAL5}, {"LOCAL6", LOG_LOCAL6},     {"LOCAL7", LOG_LOCAL7}};

std::optional<int> facility_of(std::string_view name) {
  std::string upper(name);
  for (auto& c : upper)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 32);
  for (const auto& [known, number] : kFacilities)
    if (known == upper) return number;
  return std::nullopt;
}

int priority(core::Level level) {
  switch (level) {
    case core::Level::trace:
    case core::Level::debug:
      return LOG_DEBUG;
    case core::Level::info:
      return LOG_INFO;
    case core::Level::warn:
      return LOG_WARNING;
    case core::Level::error:
      return LOG_ERR;
  }
  UNREACHABLE();
}

}  // namespace

bool is_syslog_facility(std::string_view name) { return facility_of(name).has_value(); }

core::Result<std::unique_ptr<Syslog>> Syslog::open(std::string_view facility, const char* socket_path) {
  std::unique_ptr<Syslog> syslog(new Syslog(facility_of(facility).value(), socket_path));
  TRY(syslog->connect());
  return syslog;
}

Syslog::~Syslog() {
  if (socket_ >= 0) ::close(socket_);
}

core::Status Syslog::connect() {
  if (socket_ >= 0) ::close(socket_);
  socket_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::strncpy(address.sun_path, path_, sizeof address.sun_path - 1);
  if (socket_ >= 0 && ::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    return core::ok_status();
  return core::Error{core::Errc::unavailable,
                     std::string("no syslog daemon listens at ") + path_ + ": " + std::strerror(errno)};
}

void Syslog::write(core::Level level, std::string_view text, std::string_view local_time) {
  std::string line = "<" + std::to_string(facility_ | priority(level)) + ">";
  line.append(local_time).append(" nomad[").append(std::to_string(::getpid())).append("]: ").append(text);
  const auto send = [&] { return ::send(socket_, line.data(), line.size(), MSG_NOSIGNAL) >= 0; };
  // The daemon may have been restarted: connect again.
  if (!send() && errno != EAGAIN && errno != ENOBUFS && connect().ok()) send();
}

}  // namespace agent

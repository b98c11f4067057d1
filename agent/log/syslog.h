// SPDX-License-Identifier: MPL-2.0
// Sends the log to the host's syslog daemon, one datagram per line. Never blocks: if the daemon cannot keep
// up, lines are lost.
#pragma once

#include <memory>
#include <string_view>

#include "core/base/log.h"

namespace agent {

// "LOCAL0", "daemon", ...
bool is_syslog_facility(std::string_view name);

class Syslog {
 public:
  // The error says that no daemon listens. REQUIRES: is_syslog_facility(facility).
  static core::Result<std::unique_ptr<Syslog>> open(std::string_view facility,
                                                    const char* socket_path = "/dev/log");
  ~Syslog();
  Syslog(const Syslog&) = delete;

  // `local_time`: in the form of syslog, "Dec  8 07:05:00".
  void write(core::Level level, std::string_view text, std::string_view local_time);

 private:
  Syslog(int facility, const char* socket_path) : facility_(facility), path_(socket_path) {}
  core::Status connect();

  int facility_;
  const char* path_;
  int socket_ = -1;
};

}  // namespace agent

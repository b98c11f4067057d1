// SPDX-License-Identifier: MPL-2.0
// The connections to a syslog server and to journald.
#pragma once

#include <memory>

#include "agent/config/client.h"
#include "core/logs/forwarder.h"
#include "net/uv/loop.h"

namespace agent::client {

// It connects when it is made, and disconnects when it is destroyed. It tells Connected, Sent and Failed, and
// may be destroyed then.
class LogReceiver {
 public:
  using Tell = std::function<void(core::logs::Forwarder::Input)>;
  virtual ~LogReceiver() = default;
  virtual void send(std::vector<std::string> messages) = 0;
};

// REQUIRES: the settings are valid.
std::unique_ptr<LogReceiver> connect_to_syslog(net::uv::Loop& loop, const config::LogSyslog& settings,
                                               LogReceiver::Tell tell);
std::unique_ptr<LogReceiver> connect_to_journal(net::uv::Loop& loop, const std::string& socket,
                                                LogReceiver::Tell tell);

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// The connection to the service manager (systemd), if one started this agent. It gets the agent's status
// (sd_notify(3)) and signs of life (sd_watchdog_enabled(3)), and log lines marked with their level
// (sd-daemon(3)). Without a service manager, nothing here has any effect.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/log.h"
#include "core/base/time.h"

namespace agent {

class ServiceManager {
 public:
  using Variable = std::function<const char*(const char* name)>;  // null: not set
  // `variable`: like getenv(3). Only used in this constructor.
  explicit ServiceManager(const Variable& variable);

  // This is the main process of a service, so a signal to stop comes from the service manager.
  bool started_us() const { return started_us_; }
  // Asks for more time: reading a large state may take longer than the usual limit for a start.
  void starting() const;
  // `status`: a sentence for people; may be empty.
  void ready(std::string_view status = "") const;
  void reloading(core::Duration monotonic) const;  // ready() follows
  void stopping() const;
  void alive() const;
  // Has the agent ended unless it calls alive() within this time. Zero: only as the unit says.
  void end_us_after(core::Duration time) const;
  // How often to call alive(): twice within the time after which systemd would end the agent.
  std::optional<core::Duration> alive_every() const { return alive_every_; }

  // Whether this descriptor is connected to the journal.
  bool keeps_log_of(int descriptor) const;

 private:
  void tell(const std::string& lines) const;

  std::string socket_, journal_;
  bool started_us_ = false;
  std::optional<core::Duration> alive_every_;
};

// The prefix by which the journal knows a line's level: "<6>" and so on. The journal removes it.
std::string_view journal_prefix(core::Level level);

}  // namespace agent

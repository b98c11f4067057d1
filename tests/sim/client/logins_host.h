// SPDX-License-Identifier: MPL-2.0
// Does for core::client::services::ConsulAccess what agent/client/services/consul_tokens does.
#pragma once

#include "core/client/services/consul_access.h"
#include "tests/sim/client/machine.h"

namespace sim::client {

class LoginsHost {
 public:
  using Access = core::client::services::ConsulAccess;
  using For = Access::Ask::For;
  explicit LoginsHost(Machine& machine);

  void ask(For kind, const TaskId& task, const std::string& service, Done<std::string> done);
  // Calls `use` if the holder has no token, or one that Consul knows, and else `refused`.
  void with_token(For kind, const TaskId& task, const std::string& service, std::function<void()> use,
                  std::function<void(const core::Error&)> refused);
  void tell(Access::Input input) { stepper_.tell(std::move(input)); }
  bool empty() const { return stepper_.machine().empty(); }

 private:
  void carry_out(Access::Output& out);
  core::Result<Access::Response> answer(const Access::Request& request);

  Machine& machine_;
  Timers timers_;
  Access::Ticket last_ticket_ = 0;
  std::map<Access::Ticket, std::pair<Access::Ask, Done<std::string>>> waiting_;
  Stepper<core::client::services::ConsulAccess> stepper_;
};

}  // namespace sim::client

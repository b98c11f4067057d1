// SPDX-License-Identifier: MPL-2.0
// Sends the logs of the node's tasks to one receiver, as core::logs::Forwarder decides.
#pragma once

#include "agent/client/logs/log_tails.h"
#include "agent/client/logs/receivers.h"
#include "core/metrics/registry.h"
#include "net/uv/step_driver.h"
#include "net/uv/worker.h"

namespace agent::client {

class LogForwarding {
 public:
  struct Node {
    std::string name;
    std::shared_ptr<const KeptLogs> kept;
    std::function<std::vector<LiveLogs>()> live;
    core::metrics::Registry& metrics;
  };
  // One for each receiver in the settings, which must be valid.
  static std::vector<std::unique_ptr<LogForwarding>> start(net::uv::Loop& loop,
                                                           const config::TaskLogs& settings, const Node& node,
                                                           const core::Logger& logger);

  using Connect = std::function<std::unique_ptr<LogReceiver>(LogReceiver::Tell)>;
  LogForwarding(net::uv::Loop& loop, const Node& node, std::string receiver, LogTails::Format format,
                Connect connect, core::Logger logger);

 private:
  void carry_out(core::logs::Forwarder::Output& out);

  net::uv::Loop& loop_;
  std::string name_;
  std::shared_ptr<const KeptLogs> kept_;
  std::function<std::vector<LiveLogs>()> live_;
  Connect connect_;
  core::Logger log_;
  core::metrics::Counter sent_, dropped_;
  core::metrics::Gauge failing_;
  std::shared_ptr<LogTails> tails_;  // only used on the worker
  net::uv::Worker worker_;
  std::unique_ptr<LogReceiver> receiver_;
  net::uv::StepDriver<core::logs::Forwarder> forwarder_;
};

}  // namespace agent::client

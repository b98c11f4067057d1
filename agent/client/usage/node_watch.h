// SPDX-License-Identifier: MPL-2.0
// Reads the tasks and the machine every few seconds, on a thread of its own. The readings go into the usage
// database, and to the step functions that find the conditions of tasks (core/client/conditions) and of the
// node (core/watch).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/client/node_driver.h"
#include "agent/client/usage/usage_log.h"
#include "agent/config/client.h"
#include "core/client/conditions/task_watch.h"
#include "core/watch/disk_cause.h"
#include "core/watch/machine_watch.h"
#include "core/watch/network_watch.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/timer.h"

namespace agent::client {

// For the node's first registration.
core::model::Conditions first_conditions(const config::Client& config, const core::model::Node& node);

class ClosedPortReader;

class NodeWatch {
 public:
  // `driver` outlives the object, and has not begun yet.
  NodeWatch(net::uv::Loop& loop, NodeDriver& driver, const config::Client& config, core::Logger logger);
  ~NodeWatch();

  // From the answer to a registration or a heartbeat.
  void hear(const core::client::ServersSay& servers);
  void record(const core::usage::RouteSample& sample);
  void on_dns_query(bool answered, const std::string& servers) {
    network_.on_query(answered, servers, loop_.now());
  }
  // Fills in the question's `running`. The answer includes the last reading.
  void ask(core::usage::Question question, net::uv::Done<core::usage::Report> done);
  // What the allocations that have not ended reserve.
  core::model::Amount allocated() const;
  // The allocations of which no task runs, if no server has answered since the agent's start; else 0.
  std::size_t awaiting_servers() const;

 private:
  struct Run;
  struct Round;
  void read();
  void take(const Round& round);
  void on_exit(const core::client::TaskTransition& exit);
  std::optional<core::model::TaskState> state_of(const core::client::TaskId& task) const;
  void keep_forecast();
  void survey(const std::string& directory, const Round& round);
  void watch_network();
  void publish();
  void flush();

  net::uv::Loop& loop_;
  NodeDriver& driver_;
  std::string state_dir_;
  std::vector<std::string> directories_;
  bool own_disk_full_ = false;  // that of directories_, not of a host volume
  core::WallTime began_;
  core::Instant flushed_at_;
  core::client::TaskWatch tasks_;
  core::watch::MachineWatch machine_;
  core::watch::DiskCause disk_cause_;
  std::optional<core::watch::DiskForecast> saved_forecast_;
  core::watch::NetworkWatch network_;
  std::shared_ptr<ClosedPortReader> closed_ports_;  // only firewall_reader_ looks into it
  core::usage::Recorder recorder_;
  std::vector<core::usage::RouteUsage> routes_;  // not written yet
  UsageLog log_;
  net::uv::Worker reader_;
  net::uv::LazyWorker firewall_reader_;
  net::uv::LazyWorker surveyor_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

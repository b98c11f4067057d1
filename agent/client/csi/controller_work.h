// SPDX-License-Identifier: MPL-2.0
// Requests of the servers to the controller plugins of this node. They are fetched while the node has such a
// plugin. Each is carried out once at a time, and its result is sent until a server has received it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/csi/calls.h"
#include "agent/client/csi/servers.h"
#include "core/base/backoff.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client::csi {

class ControllerWork {
 public:
  // Returns the socket of a healthy controller plugin.
  using Socket = std::function<std::optional<std::string>(const std::string& plugin)>;
  // `servers` must outlive the object.
  ControllerWork(net::uv::Loop& loop, Servers& servers, Socket socket, core::Logger logger);
  ~ControllerWork();

  // Call when plugins have changed. `any`: this node has a healthy controller plugin.
  void plugins_changed(bool any);

 private:
  struct Job;
  void fetch();
  void fetched(const core::Result<core::server::FetchedCsiWork>& answer);
  void begin(const core::server::CsiWork& work);
  void try_now(Job& job);
  void did(const std::string& id, core::server::ReportCsiWork report);
  void report(Job& job);
  void reported(const std::string& id, const core::Status& heard);

  net::uv::Loop& loop_;
  Servers& servers_;
  Socket socket_;
  core::Logger log_;
  bool wanted_ = false, asking_ = false;
  core::Index seen_;
  core::Backoff retry_{std::chrono::seconds(2), std::chrono::seconds(30)};
  std::map<std::string, std::unique_ptr<Job>> jobs_;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

// Makes the plugin call for one request. `done` gets the report, without its id.
void do_work(Calls& plugin, const core::server::CsiWork& work,
             std::function<void(core::server::ReportCsiWork)> done, bool can_attach_read_only = true);

}  // namespace agent::client::csi

// SPDX-License-Identifier: MPL-2.0
// The files and the agent of a machine that is being set up. Until commit(), destroying it undoes everything,
// and a marker file lets the next run do so if this one is killed.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "cli/features/machines/launcher.h"
#include "cli/features/machines/machine.h"
#include "core/features/machines/membership/start_watch.h"

namespace cli::enroll {

// The directories of the configuration and of the data: the defaults, or those below -dir.
std::pair<std::filesystem::path, std::filesystem::path> machine_directories(const Call& call);
// Settings that come with an admission. A machine that joins again gets new ones, and keeps its cluster.hcl.
inline constexpr const char* kJoinFile = "cluster_join.hcl";

class Installation {
 public:
  // `call` must outlive the object. Undoes a run that was killed.
  explicit Installation(const Call& call);
  Installation(const Installation&) = delete;
  ~Installation();

  // True if an earlier run has completed the installation.
  bool complete() const;
  core::Result<std::string> authority() const;
  // Starts the agent of a completed installation if it is stopped. Returns as follow() does.
  core::Result<int> resume();
  bool agent_is_running() const { return agent_runs(settings_); }
  // Stops that agent, gives the machine a new certificate, and starts the agent again. The configuration and
  // the client's state stay, so the node and its volumes come back. A server starts without its old state.
  // Returns as start_joining_server() does.
  core::Result<bool> replace_identity(const Machine& machine, const std::string& node_pool,
                                      const std::string& data_dir);
  // Whether replace_identity() could start an agent. Changes nothing.
  core::Status check_restart() const;
  std::string settings() const { return settings_; }

  // Refuses a machine that has another agent's files, and one on which no agent can be started.
  core::Status begin();
  core::Status write(const Machine& machine);
  core::Status write_node_pool(const std::string& node_pool) const { return write_join_file("", node_pool); }
  core::Status write_configuration(const Machine& machine) const;
  std::string server_file(const char* name) const { return data_ / "server" / name; }
  // Starts the agent, and waits until it is ready. `cause`: the likely reason if the agent runs but is not
  // ready.
  core::Status start(const Machine& machine, const std::string& cause);
  // The same for a server that joins a cluster, followed by commit(). The leader may make it a voter at any
  // moment, so nothing is undone unless the server is known to be still outside. Returns false if it is not
  // ready, but goes on in the foreground.
  core::Result<bool> start_joining_server(const Machine& machine, const std::string& cause);
  core::Status commit();
  // The last step of each command. Returns as Launcher::follow() does.
  int follow();

  std::string configuration() const { return settings_ / "cluster.hcl"; }

 private:
  std::filesystem::path marker() const { return settings_ / "cluster.unfinished"; }
  core::Status check_unused() const;
  void give_permissions() const;
  core::Status write_join_file(std::string text, const std::string& node_pool) const;
  core::Status write_keys(const Machine& machine);
  core::Status await_ready(const Machine& machine, const std::string& cause, core::server::StartWatch& watch);
  core::Result<bool> leave_running(const core::Error& why);
  core::Status write_marker();
  core::Status remove_marker();
  core::Error with_log(const std::string& text);
  void undo();

  const Call& call_;
  std::filesystem::path settings_, data_;
  std::unique_ptr<Launcher> launcher_;
  int lock_ = -1;
  bool undoes_ = false;
  std::vector<std::filesystem::path> made_;  // directories, the outermost first
};

}  // namespace cli::enroll

// SPDX-License-Identifier: MPL-2.0
// The files and the agent of a machine that is being set up. Until commit(), destroying it undoes everything,
// and a marker file lets the next run do so if this one is killed.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "cli/cluster/launcher.h"
#include "cli/cluster/machine.h"

namespace cli::enroll {

class Installation {
 public:
  // `call` must outlive the object. Undoes a run that was killed.
  explicit Installation(const Call& call);
  Installation(const Installation&) = delete;
  ~Installation();

  // An earlier run has succeeded.
  bool complete() const;
  core::Result<std::string> authority() const;
  // Starts the agent of that run if it is stopped; returns as follow().
  core::Result<int> resume();

  // Refuses a machine that has another agent's files, and one on which no agent can be started.
  core::Status begin();
  core::Status write(const Machine& machine);
  core::Status write_configuration(const Machine& machine) const;
  std::string server_file(const char* name) const { return data_ / "server" / name; }
  // Starts the agent, and waits until it is ready. `cause`: the likely reason if the agent runs but is not
  // ready.
  core::Status start(const Machine& machine, const std::string& cause);
  core::Status await_ready(const Machine& machine, const std::string& cause);
  core::Status commit();
  int follow() { return launcher_->follow(); }

  std::string configuration() const { return settings_ / "cluster.hcl"; }

 private:
  std::filesystem::path marker() const { return settings_ / "cluster.unfinished"; }
  core::Status check_unused() const;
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

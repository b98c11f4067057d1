// SPDX-License-Identifier: MPL-2.0
// Pauses tasks by freezing their control groups. A paused task must resume even if the agent dies, so a small
// helper process thaws it then. If the helper dies too, the next agent finds the frozen groups in a file.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client {

// `group`: a path from the root of the control groups.
bool is_frozen(const std::string& group);

class Pauses {
 public:
  // Thaws what an earlier agent has left frozen.
  Pauses(net::uv::Loop& loop, std::string directory);
  ~Pauses();
  Pauses(const Pauses&) = delete;
  Pauses& operator=(const Pauses&) = delete;

  // The group may take a moment to freeze.
  core::Status freeze(const std::string& run, const std::string& group);
  // Thaws the groups of the run, except those that another run has frozen too.
  void thaw(const std::string& run);

 private:
  struct Frozen {
    std::string file;
    net::uv::Pipe alive;
    net::uv::Process waker;
  };
  core::Status note() const;

  net::uv::Loop& loop_;
  std::string directory_;
  std::multimap<std::string, Frozen> frozen_;  // by run
};

}  // namespace agent::client

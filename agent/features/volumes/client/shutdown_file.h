// SPDX-License-Identifier: MPL-2.0
// The file through which nomad-handover.service tells the agent that the machine shuts down, and waits for
// it.
#pragma once

#include <string>

namespace agent::client {

class ShutdownFile {
 public:
  explicit ShutdownFile(const std::string& node);
  ShutdownFile(const ShutdownFile&) = delete;
  ShutdownFile& operator=(const ShutdownFile&) = delete;
  ~ShutdownFile();

  // Whether the unit has to wait for this agent.
  void set_wanted(bool wanted);
  // True once, when the unit has begun to wait. Call it after set_wanted(), and then every few seconds.
  bool take_request();
  // Lets the shutdown go on.
  void release();

 private:
  std::string offered_, asked_;
  bool wanted_ = false, shutting_down_ = false;
};

}  // namespace agent::client

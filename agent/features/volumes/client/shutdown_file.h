// SPDX-License-Identifier: MPL-2.0
// The file through which nomad-handover.service tells the agent that the machine shuts down, and waits for
// it.
#pragma once

#include <functional>
#include <string>

#include "net/uv/timer.h"

namespace agent::client {

class ShutdownFile {
 public:
  ShutdownFile(net::uv::Loop& loop, const std::string& node, std::function<void()> on_shutdown);
  ShutdownFile(const ShutdownFile&) = delete;
  ShutdownFile& operator=(const ShutdownFile&) = delete;
  ~ShutdownFile();

  // Whether the unit has to wait for this agent.
  void set_wanted(bool wanted);
  // Lets the shutdown go on.
  void release();

 private:
  void poll();

  net::uv::Loop& loop_;
  std::string offered_, asked_;
  std::function<void()> on_shutdown_;
  bool wanted_ = false, shutting_down_ = false;
  net::uv::Timer timer_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// Lets the process open as many files as it is allowed to, which is more than the limit at its start. The
// last few are reserved for the log and the state (net/uv/tcp.h). Connections that are refused
// because of that are logged.
#pragma once

#include <cstdint>

#include "core/base/log.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent {

class OpenFiles {
 public:
  // Raises the soft limit to the hard one.
  OpenFiles(net::uv::Loop& loop, core::Logger logger);

 private:
  void look();

  net::uv::Loop& loop_;
  core::Logger log_;
  std::uint64_t told_ = 0;  // connections turned away
  net::uv::Timer timer_;
};

// Gives a new process the soft limit that this one began with. Programs that use select(), or that close all
// files they could have open, cannot cope with a higher one.
void give_first_limit(int pid);

}  // namespace agent

// SPDX-License-Identifier: MPL-2.0
// Runs this program as root of a user namespace whose users are nobody on the node. It has its own processes
// and mounts, and sees the node's programs and nothing else that is not listed. For a process of root with
// one thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "net/uv/processes/process.h"

namespace agent::git {

// The node's user and group of the sandbox's root. Neither Debian nor systemd gives out this range.
inline constexpr unsigned kSandboxFirstId = 0x7800'0000, kSandboxIds = 65536;

struct Sandbox {
  struct Mount {
    std::string from, to;  // `from` is a path that only root can change
    bool writable = false;
  };
  std::string root;  // an empty directory
  std::vector<Mount> mounts = {};
  // It gets /proc, /sys and terminals, and its own set-user-id programs work, such as the sudo of an image.
  bool builds = false;
  std::vector<std::string> args = {}, env = {};
  std::optional<core::Duration> timeout = {};
};

// No process of the sandbox outlives the call, or the caller. Errc::timeout.
core::Result<net::uv::ProcessExit> run_in_sandbox(const Sandbox& sandbox);

}  // namespace agent::git

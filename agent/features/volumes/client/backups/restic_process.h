// SPDX-License-Identifier: MPL-2.0
// One run of restic. Destroying the object interrupts it, so that it removes its lock.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/client/backups/restic.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client {

struct ResticCommand {
  std::vector<std::string> arguments;
  std::vector<std::string> environment;  // besides the agent's settings for proxies and certificates
  std::string directory = "/";
  std::vector<std::string> rules = {};  // see confined.h
  int input = -1, output = -1;          // -1: none; it is collected
};

// Errc::not_found names the package.
core::Result<std::string> find_restic();

class ResticProcess {
 public:
  using Done = net::uv::Done<core::client::backups::ResticEnd>;
  // `done` may destroy the object.
  static core::Result<std::unique_ptr<ResticProcess>> start(net::uv::Loop& loop, const ResticCommand& command,
                                                            Done done);
  ~ResticProcess();
  core::Result<core::client::backups::Progress> progress() const;

 private:
  ResticProcess() = default;

  net::uv::Descriptor output_{-1}, errors_{-1};
  std::optional<net::uv::Process> process_;
  bool ended_ = false;
  Done done_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// Writes samples to the node's usage database and answers questions from it, on a thread of its own. Its
// errors are only logged: samples that cannot be written are dropped.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/usage/summary.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client {

class UsageLog {
 public:
  UsageLog(net::uv::Loop& loop, const std::string& directory, core::Logger logger);

  void write(std::vector<core::usage::Sample> samples, std::vector<core::usage::RouteUsage> routes);
  // Sees all that was written before.
  void read(core::usage::Question question, net::uv::Done<core::usage::Report> done);

 private:
  struct File;

  net::uv::Loop& loop_;
  core::Logger log_;
  std::shared_ptr<File> file_;  // only used by jobs on `disk_`
  bool failing_ = false;
  net::uv::Worker disk_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// Keeps services registered in the cluster's own catalogue: sends the updates that NativeBooks decides.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/services/native_books.h"
#include "agent/gateway.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client::services {

class NativeKeeper {
 public:
  // `node` and `servers` must outlive the object.
  NativeKeeper(net::uv::Loop& loop, const core::model::Node& node, Gateway& servers, core::Logger logger);

  void want(const core::AllocId& alloc, const std::vector<Instance>& instances, std::set<std::string> kept);
  // Sends all services again.
  void resend();

 private:
  void go_on();

  net::uv::Loop& loop_;
  const core::model::Node& node_;
  Gateway& servers_;
  NativeBooks books_;
  core::Logger log_;
  std::string told_;  // the last reported error
  bool busy_ = false;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services

// SPDX-License-Identifier: MPL-2.0
// The receiver of one `alert` block.
#pragma once

#include "agent/config/alerts.h"
#include "core/health/alert_formats.h"
#include "net/http/client/client.h"

namespace agent::server {

class Webhook {
 public:
  // REQUIRES: the block was validated.
  Webhook(net::uv::Loop& loop, config::Alert config, std::string region)
      : config_(std::move(config)), region_(std::move(region)), client_(loop) {}

  // `done` is not called after this object's end.
  void post(const core::health::Message& message, net::uv::Done<core::Unit> done);

 private:
  config::Alert config_;
  std::string region_;
  net::tls::ContextPtr tls_;
  net::http::Client client_;
};

}  // namespace agent::server

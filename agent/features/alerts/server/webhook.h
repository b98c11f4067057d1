// SPDX-License-Identifier: MPL-2.0
// Posts to the receivers of `alert` blocks.
#pragma once

#include "agent/features/alerts/config/alerts.h"

namespace agent::server {

class Webhooks {
 public:
  using Done = std::function<void(core::server::alert::Posted)>;
  explicit Webhooks(net::uv::Loop& loop) : loop_(loop), client_(loop) {}

  // `done` may be called before this returns, and is never called after this object is destroyed. The ticket
  // in its argument is not set. REQUIRES: the block was validated.
  void post(const config::Alert& block, core::health::Post post, Done done);
  // CA files are read again.
  void reload() { tls_.clear(); }

 private:
  core::Status send(const config::Alert& block, core::health::Post post, const Done& done);

  net::uv::Loop& loop_;
  std::map<std::string, net::tls::ContextPtr> tls_;  // by CA file
  net::http::Client client_;
};

}  // namespace agent::server

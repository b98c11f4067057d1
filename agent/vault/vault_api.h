// SPDX-License-Identifier: MPL-2.0
// Sends requests to Vault (core/vault/protocol.h), and follows the redirects of its standby servers.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "agent/config/services.h"
#include "core/vault/protocol.h"
#include "net/http/client/client.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::vault {

using core::vault::Request;

class Api {
 public:
  // Null: Vault is disabled. Errc::invalid: the address is malformed.
  static core::Result<std::unique_ptr<Api>> open(net::uv::Loop& loop, const config::Vault& config);

  // Answers as core::vault::response_body() does, after this call has returned.
  void send(Request request, net::uv::Done<std::string> done);
  const config::Vault& config() const { return config_; }

 private:
  struct Exchange {
    Request request;
    std::string url;
    net::uv::Done<std::string> done;
    unsigned redirects = 0;
  };
  Api(net::uv::Loop& loop, config::Vault config) : loop_(loop), config_(std::move(config)), http_(loop) {}
  void start_queued();
  core::Status start(Exchange& exchange);
  void on_response(Exchange exchange, const core::Result<net::http::Response>& response);
  core::Result<net::tls::ContextPtr> tls();

  net::uv::Loop& loop_;
  config::Vault config_;
  net::tls::ContextPtr tls_;
  core::Instant tls_loaded_;
  std::deque<Exchange> queued_;
  std::size_t in_flight_ = 0;
  net::http::Client http_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::vault

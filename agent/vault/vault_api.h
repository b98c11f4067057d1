// SPDX-License-Identifier: MPL-2.0
// Vault's HTTP API. Errors, log lines and events never contain a token or a secret.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/config/services.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace agent::vault {

struct Ask {
  std::string method = "GET";
  std::string path;        // "auth/token/renew-self"; may have a query
  std::string token = {};  // empty: none is needed
  std::string body = {};   // JSON
  std::string ns = {};     // Vault's; empty: as configured
};

class Api {
 public:
  // Null: Vault is disabled. Errc::invalid: the address is malformed.
  static core::Result<std::unique_ptr<Api>> open(net::uv::Loop& loop, const config::Vault& config);

  // Answers with Vault's JSON, or "null" if there is none. Errors in Vault's words: denied (403), not_found,
  // invalid (other 4xx), unavailable: another try may succeed.
  void ask(Ask what, net::uv::Done<std::string> done);
  const config::Vault& config() const { return config_; }

 private:
  Api(net::uv::Loop& loop, config::Vault config) : loop_(loop), config_(std::move(config)) {}

  net::uv::Loop& loop_;
  config::Vault config_;
  std::optional<net::uv::Worker> worker_;  // started by the first request
};

}  // namespace agent::vault

// SPDX-License-Identifier: MPL-2.0
// Asks Vault for its health now and then, and keeps the node's attributes `vault.*` up to date: tasks that
// need Vault are placed only on nodes that have them.
#pragma once

#include "agent/client/node_driver.h"
#include "agent/vault/vault_api.h"

namespace agent::client {

class VaultHealth {
 public:
  // `api` and `node` must outlive the object. `on_fault` is told after each check that passes, and after each
  // but the first that fails.
  using OnFault = std::function<void(std::optional<core::Error>)>;
  VaultHealth(net::uv::Loop& loop, vault::Api& api, NodeDriver& node, core::Logger logger, OnFault on_fault);

 private:
  void ask();
  void hear(const core::Result<std::string>& answer);

  net::uv::Loop& loop_;
  vault::Api& api_;
  NodeDriver& node_;
  core::Logger log_;
  OnFault on_fault_;
  unsigned silent_ = 0;  // consecutive failed checks
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client

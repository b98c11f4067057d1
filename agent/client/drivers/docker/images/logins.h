// SPDX-License-Identifier: MPL-2.0
// Finds the login for a registry: first the task's own; then the one in Docker's config.json, stored directly
// or in a credential helper; then the helper that the operator has configured.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/drivers/docker/options.h"
#include "agent/config/drivers/docker.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace agent::client::docker {

class Logins {
 public:
  struct Asking;  // a running helper

  Logins(net::uv::Loop& loop, const config::DockerSettings& settings);
  ~Logins();

  // Returns nothing if no login is known; the registry may not need one.
  void find(const std::string& registry, const std::optional<Login>& own,
            net::uv::Done<std::optional<Login>> done);

 private:
  void ask_helper(const std::string& helper, const std::string& server,
                  net::uv::Done<std::optional<Login>> done);

  net::uv::Loop& loop_;
  const config::DockerSettings& settings_;
  std::uint64_t last_asking_ = 0;
  std::map<std::uint64_t, std::unique_ptr<Asking>> asking_;
};

// What config.json contains for a registry: a login, or the helper to ask.
struct KnownLogin {
  std::optional<Login> login;
  std::string helper, server;  // name of the registry for the helper
};
core::Result<KnownLogin> login_in(const std::string& config_json, const std::string& registry);
// The value of the X-Registry-Auth header.
std::string registry_auth(const Login& login);

}  // namespace agent::client::docker

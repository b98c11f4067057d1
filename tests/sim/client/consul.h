// SPDX-License-Identifier: MPL-2.0
// A Consul agent as unkind as the real one. It forgets all services when it restarts, and refuses single
// services with status 500. It may lose its tokens. It also holds the key that templates read.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/client/hooks/io.h"
#include "core/client/services/consul_messages.h"
#include "core/client/services/io.h"
#include "tests/sim/client/agent_life.h"

namespace sim::client {

// Consul refuses the service of this name, which sorts before the others. A check of that name never passes.
inline constexpr const char* kRefusedService = "a-refused";
inline constexpr const char* kFailingCheck = "failing";

class Consul {
 public:
  explicit Consul(World& world) : timers_(world) {}

  void send(const core::client::services::CallConsul& request, const Done<std::string>& done);
  void watch_key(std::uint64_t index, const Done<core::client::hooks::SourceData>& done);

  struct Token {
    std::string holder;
    bool works = true;
    bool recorded = false;  // an agent has stored it, and must revoke it
  };
  // Returns the token's secret.
  core::Result<std::string> issue_token(const std::string& holder);
  core::Status revoke_token(const std::string& secret);
  // Null if Consul has never issued it.
  Token* token(const std::string& secret) { return tokens_.contains(secret) ? &tokens_.at(secret) : nullptr; }
  const std::map<std::string, Token>& tokens() const { return tokens_; }

  void change_key();
  void lose_tokens();
  void restart(core::Duration length);

  std::string key() const { return "value-" + std::to_string(version_); }
  const core::client::services::AllInConsul& services() const { return services_; }
  // When the service with this id was refused, oldest first.
  std::vector<core::WallTime> refusals(const std::string& id) const;

 private:
  core::Result<std::string> answer(const core::client::services::CallConsul& request);
  core::Result<std::string> register_service(const std::string& body);
  void deregister(const std::string& id);
  core::Result<core::client::hooks::SourceData> read_key() const;
  void wake_watchers();
  bool away() const { return timers_.world().now() < away_until_; }

  Timers timers_;
  core::Instant away_until_{};
  core::client::services::AllInConsul services_;
  core::client::services::ChecksInConsul checks_;
  std::map<std::string, std::vector<core::WallTime>> refusals_;
  std::map<std::string, Token> tokens_;  // by secret
  std::uint64_t version_ = 0, index_ = 1;
  std::vector<Done<core::client::hooks::SourceData>> watchers_;
};

}  // namespace sim::client

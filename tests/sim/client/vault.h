// SPDX-License-Identifier: MPL-2.0
// A Vault as unkind as the real one. It is sealed at times, and has a standby that redirects, in circles
// during an election. Tokens and leases have a maximum lifetime, near which renewals grant less than was
// asked. Leases end with their token.
#pragma once

#include <map>
#include <string>

#include "core/vault/protocol.h"
#include "tests/sim/client/agent_life.h"

namespace sim::client {

inline constexpr const char* kCredentials = "db/creds/app";

class Vault {
 public:
  explicit Vault(World& world);

  // Follows redirects as agent/vault does.
  void send(const core::vault::Request& request, const Done<std::string>& done);

  void seal(core::Duration length);
  void elect(core::Duration length);
  // An operator revokes all tokens.
  void revoke_all();

  struct Lifetime {
    core::Instant expires, max;
    std::string token = {};    // of a lease
    bool revoked = false;      // by its holder
    bool confiscated = false;  // by an operator, which its holder cannot know at once
  };
  // Null if Vault has not issued it. A lease is named by its password.
  const Lifetime* token(const std::string& text) const;
  const Lifetime* lease(const std::string& password) const;
  bool token_works(const std::string& text) const;
  bool lease_works(const std::string& password) const;

 private:
  struct Response {
    int status = 200;
    std::string body = {}, location = {};
  };
  void send_to(const std::string& url, unsigned redirects, const core::vault::Request& request,
               const Done<std::string>& done);
  Response answer(const std::string& url, const core::vault::Request& request);
  Response log_in(const std::string& body);
  Response read_credentials(const std::string& token);
  Response renew_lease(const std::string& body);
  std::int64_t extend(Lifetime& lifetime, core::Duration ttl);

  Timers timers_;
  core::Duration token_ttl_, token_max_, lease_ttl_, lease_max_;
  bool leases_renewable_;
  core::Instant sealed_until_{}, election_until_{};
  bool first_is_active_ = true;
  std::map<std::string, Lifetime> tokens_, leases_;
};

// A workload identity is the time at which it expires.
std::string sign_identity(core::WallTime expires);
bool identity_works(const std::string& jwt, core::WallTime now);

}  // namespace sim::client

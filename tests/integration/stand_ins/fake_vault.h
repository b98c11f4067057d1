// SPDX-License-Identifier: MPL-2.0
// A Vault server according to its documented API, in a separate process: creating, renewing and revoking
// tokens, login with a JWT, a versioned store at secret/, an unversioned one at kv/, and credentials with a
// lease at database/creds/.
#pragma once

#include <sys/types.h>

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration {

class FakeVault {
 public:
  FakeVault();
  ~FakeVault() { stop(); }
  FakeVault(const FakeVault&) = delete;
  FakeVault& operator=(const FakeVault&) = delete;

  void start();
  void stop();
  int port() const { return port_; }
  // HCL for an agent that uses it; `more` is added to the vault block.
  std::string config(const std::string& more) const;
  // The same for its port with TLS. Its certificate is for "vault.example" and signed by an authority of its
  // own.
  std::string https_config(const std::string& more) const;
  // `path`: "secret/shop" or "kv/shop"; `data`: a JSON object.
  void put(const std::string& path, const std::string& data) const;
  // Revokes the tokens of all tasks. Tokens created later have this lease.
  void revoke_all(int lease_seconds) const;
  // The last request of a kind, "create" (its body), "login" (the JWT) or "revoked"; empty if there was none.
  std::string last(const std::string& what) const;

  static constexpr const char* kServerToken = "s.of-the-servers";

 private:
  int port_;  // the next one has TLS
  Directory files_;
  pid_t pid_ = -1;
};

}  // namespace integration

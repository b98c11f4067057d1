// SPDX-License-Identifier: MPL-2.0
// A decrypted root key (agent/server/secrets.h): encrypts variables, and signs the tokens of tasks. Tokens
// are signed with the RSA key that belongs to it (RS256). Root keys of earlier releases have none, and sign
// with EdDSA.
#pragma once

#include <optional>
#include <string>

#include "core/base/json.h"
#include "net/secure/jwt.h"
#include "net/secure/keys.h"
#include "net/tls/public_key.h"
#include "net/tls/signing_key.h"

namespace agent::server {

class OpenedKey {
 public:
  // Takes a good part of a second: call on a worker.
  static core::Result<OpenedKey> make();
  // Errc::corrupt.
  static core::Result<OpenedKey> read(core::ByteView stored);

  // As it is stored: the root key, then the RSA key.
  core::Result<core::Bytes> to_bytes() const;
  net::secure::Key for_variables() const;
  // May take a millisecond.
  core::Result<std::string> sign(const std::string& key_id, const std::string& claims) const;
  bool signed_by(const net::secure::JwtSignature& given) const;
  // Writes the public half as a JSON Web Key (RFC 7517).
  void encode_public(core::json::Writer& w, const std::string& key_id) const;

 private:
  struct Rsa {
    net::tls::SigningKey key;
    net::tls::PublicKey open;
  };
  explicit OpenedKey(net::secure::Key root, std::optional<Rsa> rsa) : root_(root), rsa_(std::move(rsa)) {}
  static core::Result<Rsa> with_public(net::tls::SigningKey key);

  net::secure::Key root_;
  std::optional<Rsa> rsa_;
};

}  // namespace agent::server

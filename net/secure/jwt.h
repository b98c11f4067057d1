// SPDX-License-Identifier: MPL-2.0
// Signed JSON Web Tokens (RFC 7519). The claims are JSON text, signed but not encrypted.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "net/secure/at_rest.h"

namespace net::secure {

// Base64 without padding, with the URL-safe alphabet (RFC 4648 section 5).
std::string url_base64(core::ByteView bytes);
std::optional<std::string> from_url_base64(std::string text);

// A token of any signer, decoded and not yet verified.
struct JwtParts {
  std::string header, claims;    // JSON
  std::string_view signed_text;  // a part of the token
  core::Bytes signature;
};
std::optional<JwtParts> jwt_parts(std::string_view token);

// `algorithm` and `key_id` tell those who verify the token how it was signed, and with which key.
core::Result<std::string> make_jwt(std::string_view algorithm, std::string_view key_id,
                                   std::string_view claims,
                                   const std::function<core::Result<core::Bytes>(core::ByteView text)>& sign);
// Signed with EdDSA.
std::string make_jwt(const Key& key, std::string_view key_id, std::string_view claims);

// The header of a token, which describes its signature.
struct JwtSignature {
  std::string algorithm, key_id;
  std::string_view text;
  core::Bytes signature;
};
// Returns the claims. Errc::denied: not a token, or `is_right` refuses its signature.
core::Result<std::string> read_jwt(std::string_view token,
                                   const std::function<bool(const JwtSignature& signature)>& is_right);

}  // namespace net::secure

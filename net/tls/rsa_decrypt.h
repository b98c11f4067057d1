// SPDX-License-Identifier: MPL-2.0
// Decryption with an RSA key and the padding of PKCS #1 v1.5 (RFC 8017 section 7.2). Its errors help an
// attacker who can submit many texts: use it only on a user's own files, never to answer requests.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace net::tls {

// `key`: a private key in PEM, without a passphrase. Errc::invalid says which argument is wrong.
core::Result<std::string> rsa_decrypt(std::string_view bytes, std::string_view key);

}  // namespace net::tls

// SPDX-License-Identifier: MPL-2.0
// The groups of the key exchange. The host's openssl.cnf has no say: with P-384, which many such files put
// first, a handshake costs a server several times as much as with X25519. Private to net/tls.
#pragma once

#include <openssl/ssl.h>

namespace net::tls {

// In this order: the post-quantum hybrid, if OpenSSL has it; X25519 and P-256; the larger curves. A server
// asks a client that begins with a larger curve for another key share, if the client has one of the others.
void choose_groups(SSL_CTX* context);

}  // namespace net::tls

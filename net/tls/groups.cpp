// SPDX-License-Identifier: MPL-2.0
#include "net/tls/groups.h"

#include <openssl/err.h>

#include <array>
#include <cstddef>

namespace net::tls {
namespace {

// Since OpenSSL 3.5. A server takes the first rank that the client supports, and a client sends key shares
// for the groups with a star: a server without the hybrid then needs no second round trip.
constexpr const char* kRankedGroups = "*X25519MLKEM768/*X25519:P-256/X448:P-384:P-521";
constexpr const char* kPlainGroups = "X25519:P-256:X448:P-384:P-521";
constexpr int kX25519Number = 29, kP256Number = 23;  // RFC 8446, 4.2.7

// Whether an extension of the client's hello lists this number. The list comes after its length.
bool hello_lists(SSL* ssl, unsigned extension, std::size_t length_bytes, int number) {
  const unsigned char* bytes = nullptr;
  std::size_t size = 0;
  if (SSL_client_hello_get0_ext(ssl, extension, &bytes, &size) != 1) return false;
  for (auto at = length_bytes; at + 2 <= size; at += 2)
    if (bytes[at] * 256 + bytes[at + 1] == number) return true;
  return false;
}

bool agrees_on_tls13(SSL* ssl) {
  const auto newest = SSL_get_max_proto_version(ssl);
  return (newest == 0 || newest >= TLS1_3_VERSION) && (SSL_get_options(ssl) & SSL_OP_NO_TLSv1_3) == 0 &&
         hello_lists(ssl, TLSEXT_TYPE_supported_versions, 1, TLS1_3_VERSION);
}

// An OpenSSL without ranks takes any key share that it supports. So it must not support the dear ones for a
// client that can do without them.
int leave_out_dear_groups(SSL* ssl, int*, void*) {
  // Before TLS 1.3, the curve of a client's certificate must be among the groups too.
  if (SSL_get_verify_mode(ssl) != SSL_VERIFY_NONE && !agrees_on_tls13(ssl)) return SSL_CLIENT_HELLO_SUCCESS;
  if (hello_lists(ssl, TLSEXT_TYPE_supported_groups, 2, kX25519Number) ||
      hello_lists(ssl, TLSEXT_TYPE_supported_groups, 2, kP256Number)) {
    std::array<int, 2> cheap{NID_X25519, NID_X9_62_prime256v1};
    SSL_set1_groups(ssl, cheap.data(), static_cast<long>(cheap.size()));
  }
  return SSL_CLIENT_HELLO_SUCCESS;
}

}  // namespace

// Where OpenSSL lacks one of the curves, as it may in FIPS mode, the host's choice stays.
void choose_groups(SSL_CTX* context) {
  if (SSL_CTX_set1_groups_list(context, kRankedGroups) != 1 &&
      SSL_CTX_set1_groups_list(context, kPlainGroups) == 1)
    SSL_CTX_set_client_hello_cb(context, leave_out_dear_groups, nullptr);
  ERR_clear_error();
}

}  // namespace net::tls

// SPDX-License-Identifier: MPL-2.0
#include "core/base/digests/old_digests.h"

// OpenSSL's newer interface takes locks and reads its configuration. Job files are evaluated in a forked
// child.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/md5.h>
#include <openssl/sha.h>

namespace core {

std::string md5(std::string_view text) {
  std::string out(MD5_DIGEST_LENGTH, '\0');
  MD5_CTX state;
  MD5_Init(&state);
  MD5_Update(&state, text.data(), text.size());
  MD5_Final(reinterpret_cast<unsigned char*>(out.data()), &state);
  return out;
}

std::string sha1(std::string_view text) {
  std::string out(SHA_DIGEST_LENGTH, '\0');
  SHA_CTX state;
  SHA1_Init(&state);
  SHA1_Update(&state, text.data(), text.size());
  SHA1_Final(reinterpret_cast<unsigned char*>(out.data()), &state);
  return out;
}

}  // namespace core

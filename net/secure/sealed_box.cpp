// SPDX-License-Identifier: MPL-2.0
#include "net/secure/sealed_box.h"

#include <sodium.h>

namespace net::secure {
namespace {

const unsigned char* box_input(core::ByteView bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* box_output(core::Bytes& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }

}  // namespace

core::Bytes box_public_key(const Key& secret) {
  static_assert(kKeyBytes == crypto_box_SECRETKEYBYTES);
  core::Bytes out(crypto_box_PUBLICKEYBYTES, '\0');
  const bool made = sodium_init() >= 0 && crypto_scalarmult_base(box_output(out), secret.data()) == 0;
  ASSERT(made);
  return out;
}

core::Result<core::Bytes> seal_box(core::ByteView public_key, core::ByteView plain) {
  core::Bytes out(plain.size() + crypto_box_SEALBYTES, '\0');
  if (public_key.size() != crypto_box_PUBLICKEYBYTES || sodium_init() < 0 ||
      crypto_box_seal(box_output(out), box_input(plain), plain.size(), box_input(public_key)) != 0)
    return core::invalid("not an X25519 public key");
  return out;
}

core::Result<core::Bytes> open_box(const Key& secret, core::ByteView sealed) {
  const core::Error refused{core::Errc::denied,
                            "cannot decrypt: the data was encrypted for another key, or is damaged"};
  if (sealed.size() < crypto_box_SEALBYTES) return refused;
  core::Bytes out(sealed.size() - crypto_box_SEALBYTES, '\0');
  if (crypto_box_seal_open(box_output(out), box_input(sealed), sealed.size(),
                           box_input(box_public_key(secret)), secret.data()) != 0)
    return refused;
  return out;
}

}  // namespace net::secure

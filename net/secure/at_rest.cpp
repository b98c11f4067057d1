// SPDX-License-Identifier: MPL-2.0
#include "net/secure/at_rest.h"

#include <sodium.h>

#include <algorithm>

#include "net/secure/channel_state.h"

namespace net::secure {
namespace {

constexpr char kSealVersion = 1;
constexpr std::size_t kSealNonceBytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kSealTagBytes = crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t kSealOverheadBytes = 1 + kSealNonceBytes + kSealTagBytes;

// A signing key pair; the secret half is wiped on destruction.
struct Pair {
  explicit Pair(const Key& key) { crypto_sign_seed_keypair(open, secret, key.data()); }
  ~Pair() { sodium_memzero(secret, sizeof secret); }
  Pair(const Pair&) = delete;
  unsigned char open[crypto_sign_PUBLICKEYBYTES];
  unsigned char secret[crypto_sign_SECRETKEYBYTES];
};
static_assert(kKeyBytes == crypto_sign_SEEDBYTES);

}  // namespace

Key random_key() {
  std::array<unsigned char, kKeyBytes> bytes{};
  const auto random = random_bytes(bytes.size());
  std::copy(random.begin(), random.end(), reinterpret_cast<char*>(bytes.data()));
  return Key(bytes);
}

Key derived(const Key& key, std::string_view purpose) {
  std::array<unsigned char, kKeyBytes> out{};
  crypto_generichash(out.data(), out.size(), bytes_of(purpose), purpose.size(), key.data(), kKeyBytes);
  return Key(out);
}

core::ByteView raw(const Key& key) { return {reinterpret_cast<const char*>(key.data()), kKeyBytes}; }

core::Result<Key> key_of(core::ByteView raw) {
  std::array<unsigned char, kKeyBytes> bytes{};
  if (raw.size() != bytes.size()) return core::Error{core::Errc::corrupt, "invalid encryption key"};
  std::copy(raw.begin(), raw.end(), reinterpret_cast<char*>(bytes.data()));
  return Key(bytes);
}

core::Bytes seal(const Key& key, std::string_view context, core::ByteView plain) {
  core::Bytes out(1, kSealVersion);
  out += random_bytes(kSealNonceBytes);
  out.resize(plain.size() + kSealOverheadBytes);
  auto* const nonce = bytes_of(out) + 1;
  crypto_aead_xchacha20poly1305_ietf_encrypt(nonce + kSealNonceBytes, nullptr, bytes_of(plain), plain.size(),
                                             bytes_of(context), context.size(), nullptr, nonce, key.data());
  return out;
}

core::Result<core::Bytes> open(const Key& key, std::string_view context, core::ByteView sealed) {
  if (sealed.size() < kSealOverheadBytes || sealed[0] != kSealVersion)
    return core::Error{core::Errc::unsupported, "the encrypted data has an unsupported format version"};
  core::Bytes out(sealed.size() - kSealOverheadBytes, '\0');
  const auto* const nonce = bytes_of(sealed) + 1;
  if (crypto_aead_xchacha20poly1305_ietf_decrypt(bytes_of(out), nullptr, nullptr, nonce + kSealNonceBytes,
                                                 sealed.size() - 1 - kSealNonceBytes, bytes_of(context),
                                                 context.size(), nonce, key.data()) != 0)
    return core::Error{core::Errc::denied,
                       "cannot decrypt: the data was encrypted with another key, or is damaged"};
  return out;
}

core::Bytes sign(const Key& key, core::ByteView message) {
  const Pair pair(key);
  core::Bytes out(crypto_sign_BYTES, '\0');
  crypto_sign_detached(bytes_of(out), nullptr, bytes_of(message), message.size(), pair.secret);
  return out;
}

core::Bytes public_half(const Key& key) {
  const Pair pair(key);
  return {reinterpret_cast<const char*>(pair.open), sizeof pair.open};
}

bool is_signed(core::ByteView public_half, core::ByteView message, core::ByteView signature) {
  return public_half.size() == crypto_sign_PUBLICKEYBYTES && signature.size() == crypto_sign_BYTES &&
         crypto_sign_verify_detached(bytes_of(signature), bytes_of(message), message.size(),
                                     bytes_of(public_half)) == 0;
}

}  // namespace net::secure

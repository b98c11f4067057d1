// SPDX-License-Identifier: MPL-2.0
#include "net/tls/signing_key.h"

#include <openssl/core_names.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "net/tls/native.h"

namespace net::tls {
namespace {

constexpr std::size_t kSigningKeyBits = 2048;

core::Error openssl_failure(const char* what) {
  return {core::Errc::io, std::string(what) + ": " + error_text(take_error())};
}

core::Bytes number_in(const EVP_PKEY* key, const char* name) {
  BIGNUM* found = nullptr;
  EVP_PKEY_get_bn_param(key, name, &found);
  const std::unique_ptr<BIGNUM, FreeWith<BN_free>> number(found);
  core::Bytes out(static_cast<std::size_t>(number == nullptr ? 0 : BN_num_bytes(number.get())), '\0');
  if (number != nullptr) BN_bn2bin(number.get(), reinterpret_cast<unsigned char*>(out.data()));
  return out;
}

}  // namespace

core::Result<SigningKey> SigningKey::make() {
  std::shared_ptr<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", kSigningKeyBits), EVP_PKEY_free);
  if (key == nullptr) return openssl_failure("cannot generate an RSA key");
  return SigningKey(std::move(key));
}

core::Result<SigningKey> SigningKey::from_der(core::ByteView der) {
  const auto* at = reinterpret_cast<const unsigned char*>(der.data());
  std::shared_ptr<EVP_PKEY> key(d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())),
                                EVP_PKEY_free);
  take_error();
  if (key == nullptr || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_RSA)
    return core::Error{core::Errc::corrupt, "not an RSA key"};
  return SigningKey(std::move(key));
}

core::Result<core::Bytes> SigningKey::to_der() const {
  const std::unique_ptr<PKCS8_PRIV_KEY_INFO, FreeWith<PKCS8_PRIV_KEY_INFO_free>> info(
      EVP_PKEY2PKCS8(key_.get()));
  const int size = info == nullptr ? 0 : i2d_PKCS8_PRIV_KEY_INFO(info.get(), nullptr);
  if (size <= 0) return openssl_failure("the RSA key cannot be written");
  core::Bytes out(static_cast<std::size_t>(size), '\0');
  auto* at = reinterpret_cast<unsigned char*>(out.data());
  i2d_PKCS8_PRIV_KEY_INFO(info.get(), &at);
  return out;
}

core::Result<core::Bytes> SigningKey::sign(core::ByteView text) const {
  const std::unique_ptr<EVP_MD_CTX, FreeWith<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  core::Bytes out(static_cast<std::size_t>(EVP_PKEY_get_size(key_.get())), '\0');
  auto size = out.size();
  if (EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key_.get()) != 1 ||
      EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1)
    return openssl_failure("cannot sign the token");
  out.resize(size);
  return out;
}

core::Bytes SigningKey::modulus() const { return number_in(key_.get(), OSSL_PKEY_PARAM_RSA_N); }
core::Bytes SigningKey::exponent() const { return number_in(key_.get(), OSSL_PKEY_PARAM_RSA_E); }

}  // namespace net::tls

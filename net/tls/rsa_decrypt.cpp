// SPDX-License-Identifier: MPL-2.0
#include "net/tls/rsa_decrypt.h"

#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "net/tls/native.h"

namespace net::tls {

core::Result<std::string> rsa_decrypt(std::string_view bytes, std::string_view key) {
  const OwnedBio pem(BIO_new_mem_buf(key.data(), static_cast<int>(key.size())));
  const OwnedKey own(pem == nullptr ? nullptr
                                    : PEM_read_bio_PrivateKey(pem.get(), nullptr, no_passphrase, nullptr));
  take_error();
  if (own == nullptr || EVP_PKEY_get_base_id(own.get()) != EVP_PKEY_RSA)
    return core::invalid("the key must be a private RSA key in PEM, without a passphrase");
  const std::unique_ptr<EVP_PKEY_CTX, FreeWith<EVP_PKEY_CTX_free>> context(
      EVP_PKEY_CTX_new(own.get(), nullptr));
  std::string out(static_cast<std::size_t>(EVP_PKEY_get_size(own.get())), '\0');
  auto size = out.size();
  const bool decrypted =
      context != nullptr && EVP_PKEY_decrypt_init(context.get()) == 1 &&
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PADDING) == 1 &&
      EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
                       reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size()) == 1;
  take_error();
  if (!decrypted) return core::invalid("the text was not encrypted for this key");
  out.resize(size);
  return out;
}

}  // namespace net::tls

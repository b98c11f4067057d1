// SPDX-License-Identifier: MPL-2.0
#include "net/tls/public_key.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "core/base/limits.h"
#include "net/tls/native.h"

namespace net::tls {
namespace {

using core::ByteView;

struct Scheme {
  std::string_view algorithm;
  int key = EVP_PKEY_NONE;
  const EVP_MD* (*digest)() = nullptr;  // null: the algorithm has its own
  bool pss = false;
  int curve = NID_undef;
  std::size_t number_bytes = 0;  // of each of the two numbers of an ECDSA signature
};
constexpr std::array kSchemes{
    Scheme{"RS256", EVP_PKEY_RSA, EVP_sha256},
    Scheme{"RS384", EVP_PKEY_RSA, EVP_sha384},
    Scheme{"RS512", EVP_PKEY_RSA, EVP_sha512},
    Scheme{"PS256", EVP_PKEY_RSA, EVP_sha256, true},
    Scheme{"PS384", EVP_PKEY_RSA, EVP_sha384, true},
    Scheme{"PS512", EVP_PKEY_RSA, EVP_sha512, true},
    Scheme{"ES256", EVP_PKEY_EC, EVP_sha256, false, NID_X9_62_prime256v1, 32},
    Scheme{"ES384", EVP_PKEY_EC, EVP_sha384, false, NID_secp384r1, 48},
    Scheme{"ES512", EVP_PKEY_EC, EVP_sha512, false, NID_secp521r1, 66},
    Scheme{"EdDSA", EVP_PKEY_ED25519},
};

using OwnedBigNumber = std::unique_ptr<BIGNUM, FreeWith<BN_free>>;
using OwnedContext = std::unique_ptr<EVP_PKEY_CTX, FreeWith<EVP_PKEY_CTX_free>>;
using OwnedBuilder = std::unique_ptr<OSSL_PARAM_BLD, FreeWith<OSSL_PARAM_BLD_free>>;
using OwnedParameters = std::unique_ptr<OSSL_PARAM, FreeWith<OSSL_PARAM_free>>;

const unsigned char* raw(ByteView bytes) { return reinterpret_cast<const unsigned char*>(bytes.data()); }

OwnedBigNumber number_of(ByteView bytes) {
  return OwnedBigNumber(BN_bin2bn(raw(bytes), static_cast<int>(bytes.size()), nullptr));
}

int curve_of(EVP_PKEY* key) {
  std::array<char, 64> name{};
  if (EVP_PKEY_get_group_name(key, name.data(), name.size(), nullptr) != 1) return NID_undef;
  const int known = EC_curve_nist2nid(name.data());
  return known != NID_undef ? known : OBJ_sn2nid(name.data());
}

std::shared_ptr<EVP_PKEY> built(const char* type, OSSL_PARAM_BLD* builder) {
  const OwnedParameters parameters(OSSL_PARAM_BLD_to_param(builder));
  const OwnedContext context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (parameters != nullptr && EVP_PKEY_fromdata_init(context.get()) == 1)
    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get());
  return {key, EVP_PKEY_free};
}

// JSON Web Signatures have the two numbers of an ECDSA signature one after the other, OpenSSL wants them in
// DER. Empty: the signature is too long or too short.
std::string ecdsa_in_der(ByteView signature, std::size_t number_bytes) {
  if (signature.size() != 2 * number_bytes) return "";
  const std::unique_ptr<ECDSA_SIG, FreeWith<ECDSA_SIG_free>> parts(ECDSA_SIG_new());
  ECDSA_SIG_set0(parts.get(), number_of(signature.substr(0, number_bytes)).release(),
                 number_of(signature.substr(number_bytes)).release());
  std::string out(static_cast<std::size_t>(std::max(i2d_ECDSA_SIG(parts.get(), nullptr), 0)), '\0');
  auto* at = reinterpret_cast<unsigned char*>(out.data());
  i2d_ECDSA_SIG(parts.get(), &at);
  return out;
}

}  // namespace

core::Result<PublicKey> PublicKey::checked(std::shared_ptr<EVP_PKEY> key) {
  const auto code = take_error();
  if (key == nullptr) return core::invalid("no usable public key (" + error_text(code) + ")");
  const int type = EVP_PKEY_get_base_id(key.get());
  const bool known = std::any_of(kSchemes.begin(), kSchemes.end(), [&](const Scheme& scheme) {
    return scheme.key == type && (scheme.curve == NID_undef || scheme.curve == curve_of(key.get()));
  });
  if (!known) return core::invalid("the public key is neither RSA nor P-256, P-384, P-521 or Ed25519");
  if (type == EVP_PKEY_RSA && EVP_PKEY_get_bits(key.get()) < core::limits::kRsaBitsMin)
    return core::invalid("RSA keys need at least " + std::to_string(core::limits::kRsaBitsMin) + " bits");
  return PublicKey(std::move(key));
}

core::Result<PublicKey> PublicKey::from_pem(const std::string& pem) {
  const auto open = [&] { return OwnedBio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))); };
  std::shared_ptr<EVP_PKEY> key(PEM_read_bio_PUBKEY(open().get(), nullptr, no_passphrase, nullptr),
                                EVP_PKEY_free);
  if (key == nullptr && pem.find("-----BEGIN CERTIFICATE-----") != pem.npos) {
    const OwnedCertificate certificate(PEM_read_bio_X509(open().get(), nullptr, no_passphrase, nullptr));
    if (certificate != nullptr) key = {X509_get_pubkey(certificate.get()), EVP_PKEY_free};
  }
  return checked(std::move(key));
}

core::Result<PublicKey> PublicKey::rsa(ByteView modulus, ByteView exponent) {
  const auto n = number_of(modulus), e = number_of(exponent);
  const OwnedBuilder builder(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, n.get());
  OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, e.get());
  return checked(built("RSA", builder.get()));
}

core::Result<PublicKey> PublicKey::ec(std::string_view curve, ByteView x, ByteView y) {
  const std::string name(curve), point = "\x04" + std::string(x) + std::string(y);  // 4: not compressed
  const OwnedBuilder builder(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, name.data(), name.size());
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
  return checked(built("EC", builder.get()));
}

core::Result<PublicKey> PublicKey::ed25519(ByteView x) {
  return checked({EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, raw(x), x.size()), EVP_PKEY_free});
}

bool PublicKey::signed_by(std::string_view algorithm, ByteView text, ByteView signature) const {
  const auto* const scheme = std::find_if(kSchemes.begin(), kSchemes.end(),
                                          [&](const Scheme& one) { return one.algorithm == algorithm; });
  if (scheme == kSchemes.end() || scheme->key != EVP_PKEY_get_base_id(key_.get())) return false;
  // RFC 8017 §8.1.2. With PSS, OpenSSL accepts a signature whose leading zeros are missing.
  if (scheme->pss && std::cmp_not_equal(signature.size(), EVP_PKEY_get_size(key_.get()))) return false;
  std::string given(signature);
  if (scheme->key == EVP_PKEY_EC) {
    if (curve_of(key_.get()) != scheme->curve) return false;
    given = ecdsa_in_der(signature, scheme->number_bytes);
  }
  const std::unique_ptr<EVP_MD_CTX, FreeWith<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* padding = nullptr;  // belongs to `context`
  const bool verified =
      EVP_DigestVerifyInit(context.get(), &padding, scheme->digest != nullptr ? scheme->digest() : nullptr,
                           nullptr, key_.get()) == 1 &&
      (!scheme->pss || (EVP_PKEY_CTX_set_rsa_padding(padding, RSA_PKCS1_PSS_PADDING) == 1 &&
                        EVP_PKEY_CTX_set_rsa_pss_saltlen(padding, RSA_PSS_SALTLEN_DIGEST) == 1)) &&
      EVP_DigestVerify(context.get(), raw(given), given.size(), raw(text), text.size()) == 1;
  take_error();
  return verified;
}

}  // namespace net::tls

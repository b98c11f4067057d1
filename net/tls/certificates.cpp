// SPDX-License-Identifier: MPL-2.0
#include "net/tls/certificates.h"

#include <openssl/pem.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>
#include <limits>
#include <sstream>

#include "net/tls/native.h"

namespace net::tls {
namespace {

using core::Status;

constexpr long kDay = 24 * 60 * 60;
// Hosts whose clocks are a little behind take a new certificate, too.
constexpr long kClocksDiffer = 5 * 60;
constexpr int kSerialBits = 127;

using OwnedNumber = std::unique_ptr<BIGNUM, FreeWith<BN_free>>;

std::string digits(const ASN1_INTEGER* number) {
  const OwnedNumber value(ASN1_INTEGER_to_BN(number, nullptr));
  char* text = BN_bn2dec(value.get());
  std::string out(text != nullptr ? text : "");
  OPENSSL_free(text);
  return out;
}

std::string written(BIO* memory) {
  char* data = nullptr;
  const auto size = BIO_get_mem_data(memory, &data);
  return {data, static_cast<std::size_t>(size)};
}

core::Result<OwnedCertificate> certificate_in(const std::string& pem) {
  const OwnedBio in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  OwnedCertificate out(PEM_read_bio_X509(in.get(), nullptr, no_passphrase, nullptr));
  if (out == nullptr)
    return core::invalid("no usable certificate in PEM format (" + error_text(take_error()) + ")");
  return out;
}

core::Result<OwnedKey> key_in(const std::string& pem) {
  const OwnedBio in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  OwnedKey out(PEM_read_bio_PrivateKey(in.get(), nullptr, no_passphrase, nullptr));
  if (out == nullptr)
    return core::invalid("no usable key without a passphrase in PEM format (" + error_text(take_error()) +
                         ")");
  return out;
}

core::Result<OwnedKey> public_key_in(const std::string& pem) {
  const OwnedBio in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  OwnedKey out(PEM_read_bio_PUBKEY(in.get(), nullptr, no_passphrase, nullptr));
  if (out == nullptr) return core::invalid("no public key in PEM format (" + error_text(take_error()) + ")");
  return out;
}

std::string private_pem(EVP_PKEY* key) {
  const OwnedBio out(BIO_new(BIO_s_mem()));
  PEM_write_bio_PrivateKey(out.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
  return written(out.get());
}

std::string certificate_pem(X509* certificate) {
  const OwnedBio out(BIO_new(BIO_s_mem()));
  PEM_write_bio_X509(out.get(), certificate);
  return written(out.get());
}

core::Result<OwnedKey> matching_key(X509* certificate, const std::string& keys) {
  if (auto first = key_in(keys); !first.ok()) return core::within("CA key", std::move(first).error());
  const OwnedBio in(BIO_new_mem_buf(keys.data(), static_cast<int>(keys.size())));
  OwnedKey key;
  do {
    key.reset(PEM_read_bio_PrivateKey(in.get(), nullptr, no_passphrase, nullptr));
  } while (key != nullptr && X509_check_private_key(certificate, key.get()) != 1);
  take_error();
  if (key == nullptr) return core::invalid("the CA key does not match the CA certificate");
  return key;
}

core::WallTime wall_time(const ASN1_TIME* time) {
  constexpr std::time_t kLast = std::numeric_limits<std::int64_t>::max() / std::nano::den;
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return {std::clamp<std::time_t>(::timegm(&parts), 0, kLast) * std::nano::den};
}

// The names go into a text in which commas and colons have a meaning.
Status check_name(const std::string& name) {
  const bool fine = !name.empty() && std::all_of(name.begin(), name.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_' || c == '*';
  });
  return fine ? core::ok_status() : Status(core::invalid(core::quoted(name) + " is not a DNS name"));
}

Status add_subject(X509* certificate, const std::string& part, const std::string& value) {
  if (value.empty()) return core::ok_status();
  const int added = X509_NAME_add_entry_by_txt(
      X509_get_subject_name(certificate), part.c_str(), MBSTRING_UTF8,
      reinterpret_cast<const unsigned char*>(value.data()), static_cast<int>(value.size()), -1, 0);
  if (added == 1) return core::ok_status();
  return core::invalid(core::quoted(value) +
                       " cannot be in the name of a certificate: " + error_text(take_error()));
}

Status extend(X509* certificate, X509* issuer, int what, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, FreeWith<X509_EXTENSION_free>> extension(
      X509V3_EXT_nconf_nid(nullptr, &context, what, value.c_str()));
  if (extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1) return core::ok_status();
  return core::invalid(value + ": " + error_text(take_error()));
}

OwnedCertificate begin_certificate(EVP_PKEY* key, int days, core::Duration more = {}) {
  OwnedCertificate out(X509_new());
  X509_set_version(out.get(), X509_VERSION_3);
  const OwnedNumber serial(BN_new());
  BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY);
  BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(out.get()));
  X509_gmtime_adj(X509_getm_notBefore(out.get()), -kClocksDiffer);
  X509_gmtime_adj(X509_getm_notAfter(out.get()), days * kDay + more / std::chrono::seconds(1));
  X509_set_pubkey(out.get(), key);
  return out;
}

core::Result<Certificate> sign(X509* certificate, EVP_PKEY* own_key, EVP_PKEY* signer) {
  // Keys like Ed25519 have a digest of their own.
  int digest = NID_undef;
  const bool needs_none = EVP_PKEY_get_default_digest_nid(signer, &digest) == 2 && digest == NID_undef;
  if (X509_sign(certificate, signer, needs_none ? nullptr : EVP_sha256()) == 0)
    return core::invalid("cannot sign with the CA key: " + error_text(take_error()));
  return Certificate{certificate_pem(certificate), own_key != nullptr ? private_pem(own_key) : ""};
}

std::string joined(const std::vector<std::string>& words, const std::string& before) {
  std::string out;
  for (const auto& word : words) out += (out.empty() ? "" : ",") + before + word;
  return out;
}

std::string common_name(const X509_NAME* name) {
  std::array<char, 256> out{};
  return X509_NAME_get_text_by_NID(name, NID_commonName, out.data(), out.size()) > 0 ? out.data() : "";
}

}  // namespace

core::Result<std::string> read_pem(const std::string& path) {
  std::ifstream file(path);
  if (!file) return core::Error{core::Errc::io, path + ": " + std::strerror(errno)};
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

std::string make_key() {
  const OwnedKey key(EVP_EC_gen("P-256"));
  ASSERT(key != nullptr);
  return private_pem(key.get());
}

std::string make_sec1_key() {
  const OwnedKey key(EVP_EC_gen("P-256"));
  ASSERT(key != nullptr);
  const OwnedBio out(BIO_new(BIO_s_mem()));
  PEM_write_bio_PrivateKey_traditional(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  return written(out.get());
}

core::Result<std::string> public_key_of(const std::string& key) {
  TRY(const auto parsed, key.starts_with("-----BEGIN PUBLIC") ? public_key_in(key) : key_in(key));
  const OwnedBio out(BIO_new(BIO_s_mem()));
  PEM_write_bio_PUBKEY(out.get(), parsed.get());
  return written(out.get());
}

core::Result<Certificate> make_authority(const AuthorityPlan& plan) {
  const OwnedKey key(EVP_EC_gen("P-256"));
  ASSERT(key != nullptr);
  const auto made = begin_certificate(key.get(), plan.days);
  auto* const own = made.get();
  for (const auto& [part, value] : plan.subject) TRY(add_subject(own, part, value));
  TRY(add_subject(own, "CN",
                  plan.name.empty() ? "Nomad Agent CA " + digits(X509_get0_serialNumber(own)) : plan.name));
  X509_set_issuer_name(own, X509_get_subject_name(own));
  TRY(extend(own, own, NID_basic_constraints, "critical,CA:TRUE"));
  TRY(extend(own, own, NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"));
  TRY(extend(own, own, NID_subject_key_identifier, "hash"));
  TRY(extend(own, own, NID_authority_key_identifier, "keyid:always"));
  for (const auto& domain : plan.domains) TRY(check_name(domain));
  if (!plan.domains.empty())
    TRY(extend(own, own, NID_name_constraints, "critical," + joined(plan.domains, "permitted;DNS:")));
  return sign(own, key.get(), key.get());
}

core::Result<Certificate> make_certificate(const CertificatePlan& plan, const Certificate& authority) {
  auto issuer = certificate_in(authority.certificate);
  if (!issuer.ok()) return core::within("CA certificate", std::move(issuer).error());
  TRY(const auto signer, matching_key(issuer->get(), authority.key));
  if (X509_check_ca(issuer->get()) == 0)
    return core::invalid("the certificate given as CA is not a CA certificate");
  TRY(const auto key, plan.public_key.empty() ? key_in(make_key()) : public_key_in(plan.public_key));
  const auto made = begin_certificate(key.get(), plan.days, plan.life);
  auto* const own = made.get();
  TRY(add_subject(own, "CN", plan.name));
  X509_set_issuer_name(own, X509_get_subject_name(issuer->get()));
  for (const auto& name : plan.names) TRY(check_name(name));
  const auto addresses = joined(plan.addresses, "IP:");
  TRY(extend(own, issuer->get(), NID_basic_constraints, "critical,CA:FALSE"));
  TRY(extend(own, issuer->get(), NID_key_usage, "critical,digitalSignature,keyEncipherment"));
  TRY(extend(own, issuer->get(), NID_ext_key_usage, plan.serves ? "serverAuth,clientAuth" : "clientAuth"));
  TRY(extend(own, issuer->get(), NID_subject_key_identifier, "hash"));
  TRY(extend(own, issuer->get(), NID_authority_key_identifier, "keyid"));
  TRY(extend(own, issuer->get(), NID_subject_alt_name,
             joined(plan.names, "DNS:") + (addresses.empty() ? "" : "," + addresses)));
  return sign(own, plan.public_key.empty() ? key.get() : nullptr, signer.get());
}

core::Result<CertificateFacts> read_certificate(const std::string& pem) {
  TRY(const auto certificate, certificate_in(pem));
  auto [names, addresses] = subjects_of(*certificate);
  const OwnedBio subject(BIO_new(BIO_s_mem()));
  X509_NAME_print_ex(subject.get(), X509_get_subject_name(certificate.get()), 0, XN_FLAG_RFC2253);
  std::tm expiry{};
  ASN1_TIME_to_tm(X509_get0_notAfter(certificate.get()), &expiry);
  std::array<char, 64> expires{};
  std::strftime(expires.data(), expires.size(), "%Y-%m-%d %H:%M:%S +0000 UTC", &expiry);
  core::Bytes fingerprint(32, '\0');
  X509_digest(certificate.get(), EVP_sha256(), reinterpret_cast<unsigned char*>(fingerprint.data()), nullptr);
  const auto not_before = wall_time(X509_get0_notBefore(certificate.get()));
  return CertificateFacts{.serial_number = digits(X509_get0_serialNumber(certificate.get())),
                          .issuer = common_name(X509_get_issuer_name(certificate.get())),
                          .subject = written(subject.get()),
                          .expires = expires.data(),
                          .names = std::move(names),
                          .addresses = std::move(addresses),
                          .not_before = not_before,
                          .issued = not_before + std::chrono::seconds(kClocksDiffer),
                          .not_after = wall_time(X509_get0_notAfter(certificate.get())),
                          .fingerprint = std::move(fingerprint),
                          .pem = certificate_pem(certificate.get())};
}

std::vector<std::string> certificates_in(const std::string& pem) {
  const OwnedBio in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  std::vector<std::string> out;
  while (const OwnedCertificate one{PEM_read_bio_X509(in.get(), nullptr, no_passphrase, nullptr)})
    out.push_back(certificate_pem(one.get()));
  take_error();
  return out;
}

bool signed_by(const std::string& certificate, const std::string& authority) {
  const auto own = certificate_in(certificate), issuer = certificate_in(authority);
  const bool verified =
      own.ok() && issuer.ok() && X509_verify(own->get(), X509_get0_pubkey(issuer->get())) == 1;
  take_error();
  return verified;
}

core::Result<std::string> key_for(const std::string& certificate, const std::string& keys) {
  TRY(const auto parsed, certificate_in(certificate));
  TRY(const auto key, matching_key(parsed.get(), keys));
  return private_pem(key.get());
}

}  // namespace net::tls

// SPDX-License-Identifier: MPL-2.0
// Makes and reads certificates, for clusters without an authority of their own. The keys are of the curve
// P-256.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace net::tls {

// In PEM format.
struct Certificate {
  std::string certificate, key;
};

// Errors name the file.
core::Result<std::string> read_pem(const std::string& path);
// In PEM format.
std::string make_key();
// The same as an "EC PRIVATE KEY" (SEC 1), for programs that read no PKCS #8.
std::string make_sec1_key();
// Of a private or a public key in PEM format.
core::Result<std::string> public_key_of(const std::string& key);

struct AuthorityPlan {
  std::string name;  // empty: "Nomad Agent CA" and the serial number
  // Further parts of the subject, with their short names: {"C", "CH"}.
  std::vector<std::pair<std::string, std::string>> subject = {};
  std::vector<std::string> domains = {};  // it may sign names in these only; empty: all
  int days = 0;
};
core::Result<Certificate> make_authority(const AuthorityPlan& plan);

struct CertificatePlan {
  std::string name;
  std::vector<std::string> names, addresses = {};  // for which it is valid
  bool serves = true;                              // false: only clients can use it
  int days = 0;
  core::Duration life{};        // besides the days
  std::string public_key = {};  // in PEM; empty: a new key is made, and returned
};
// The first certificate of `authority` signs, with that of its keys which matches.
// Errors say what is wrong with a name, or with the authority's files.
core::Result<Certificate> make_certificate(const CertificatePlan& plan, const Certificate& authority);

struct CertificateFacts {
  std::string serial_number, issuer, subject, expires;
  std::vector<std::string> names, addresses;
  core::WallTime not_before, issued, not_after;
  core::Bytes fingerprint;  // SHA-256
  std::string pem;          // of this certificate alone: the text may have more
};
core::Result<CertificateFacts> read_certificate(const std::string& pem);
// Each certificate of a text, as CertificateFacts::pem has it.
std::vector<std::string> certificates_in(const std::string& pem);
// Checks the signature only, whatever the time.
bool signed_by(const std::string& certificate, const std::string& authority);
// Of the private keys in `keys`, that of the certificate. Errc::invalid if there is none.
core::Result<std::string> key_for(const std::string& certificate, const std::string& keys);

}  // namespace net::tls

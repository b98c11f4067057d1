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
// Errors say what is wrong with a name, or with the authority's files.
core::Result<Certificate> make_certificate(const CertificatePlan& plan, const Certificate& authority);

struct CertificateFacts {
  std::string serial_number, issuer, subject, expires;
  std::vector<std::string> names, addresses;
  core::WallTime issued, not_after;
  core::Bytes fingerprint;  // SHA-256
  std::string pem;          // of this certificate alone: the text may have more
};
core::Result<CertificateFacts> read_certificate(const std::string& pem);

}  // namespace net::tls

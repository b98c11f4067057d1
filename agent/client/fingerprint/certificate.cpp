// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/certificate.h"

#include "core/health/machines.h"
#include "net/tls/certificates.h"

namespace agent::client {

bool fingerprint_certificate(const config::Config& config, core::model::Node& node) {
  const auto before = node.attributes.to_map();
  auto attributes = before;
  attributes.erase(core::health::kCertificateIssuedAttribute);
  attributes.erase(core::health::kCertificateExpiresAttribute);
  // The servers know the certificates that they have issued.
  if ((config.tls.http || config.tls.rpc) && !config.tls.auto_renew) {
    const auto pem = net::tls::read_pem(config.tls.cert_file);
    if (const auto read = pem.ok() ? net::tls::read_certificate(*pem) : pem.error(); read.ok()) {
      attributes[core::health::kCertificateIssuedAttribute] = core::format_rfc3339(read->issued);
      attributes[core::health::kCertificateExpiresAttribute] = core::format_rfc3339(read->not_after);
    }
  }
  if (attributes == before) return false;
  node.attributes = core::model::StringMap(attributes);
  return true;
}

}  // namespace agent::client

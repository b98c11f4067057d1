// SPDX-License-Identifier: MPL-2.0
// The agent as a member of its cluster: keeps its certificate usable, and tells joining machines about
// itself.
#pragma once

#include "agent/feature_table.h"
#include "agent/features/machines/certificate/renewal.h"
#include "core/features/machines/membership/enrollment.h"

namespace agent {

class CertificateRole final : public FeatureRole {
 public:
  CertificateRole(const AgentParts& parts, const core::Logger& logger);

  void reload(const config::Config&) override { renewal_.check_certificate(); }
  core::server::ClusterInfo cluster_info() const;

 private:
  AgentParts parts_;
  Renewal renewal_;
};

}  // namespace agent

// SPDX-License-Identifier: MPL-2.0
// The parts of a server that admit machines, back up the cluster and replace its CA.
#pragma once

#include <memory>

#include "agent/feature_roles.h"
#include "agent/features/machines/server/authority.h"
#include "agent/features/machines/server/backups.h"
#include "agent/features/machines/server/ca_rotation.h"

namespace agent::server {

struct EnrollmentRole final : FeatureRole {
  void reload(const config::Config& fresh) override { ca_rotation->reload(fresh.tls); }
  void set_gauges() override { backups->set_gauges(); }

  // None is null. Each uses those before it.
  std::unique_ptr<Authority> authority;
  std::unique_ptr<Backups> backups;
  std::unique_ptr<CaRotation> ca_rotation;
};

}  // namespace agent::server

// SPDX-License-Identifier: MPL-2.0
// The command that switches the cluster network. core/features/network/server decides it.
#pragma once

#include <string>

#include "core/base/feature_level.h"
#include "core/features/network/model/routes.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Errc::invalid: the range is in use otherwise. Errc::conflict: jobs use the network, so it can neither be
// switched off nor get another range. Errc::busy: the same, until their tasks have stopped.
struct SwitchNetwork {
  static constexpr const char* kName = "Cluster.SwitchNetwork";
  static constexpr std::uint16_t kMethod = 160;
  static constexpr FeatureLevel kSince = kLevel4;
  bool enabled = false;
  std::string range = {};         // empty: the present or last one if it fits, or else a usual one
  model::HostRoutes routes = {};  // of the server that was asked
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &SwitchNetwork::enabled);
    visit("Range", &SwitchNetwork::range);
    visit("Routes", &SwitchNetwork::routes);
  }
};

Result<Prepared> prepare(const SwitchNetwork& command, Setting& s);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The event of the ingress.
#pragma once

#include <cstdint>
#include <vector>

#include "core/model/log/event.h"

namespace core::model {

// Changes records and variables of the ingress atomically, so that no certificate is stored without its key.
// If a condition of `records` fails, nothing changes.
struct IngressChanged {
  static constexpr std::uint16_t kType = 170;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "IngressChanged";
  static constexpr bool kSparesNodes = true;
  RecordsChanged records;
  std::vector<VariableSet> variables;
  std::vector<VariableKey> removed_variables;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Change", &IngressChanged::records);
    visit("Variables", &IngressChanged::variables);
    visit("RemovedVariables", &IngressChanged::removed_variables);
  }
};

}  // namespace core::model

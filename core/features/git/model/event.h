// SPDX-License-Identifier: MPL-2.0
// The event that stores a repository together with its login.
#pragma once

#include "core/model/log/event.h"

namespace core::model {

struct GitSourceStored {
  static constexpr std::uint16_t kType = 220;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "GitSourceStored";
  static constexpr bool kSparesNodes = true;
  RecordsChanged records;
  std::vector<VariableSet> logins;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Change", &GitSourceStored::records);
    visit("Logins", &GitSourceStored::logins);
  }
};

}  // namespace core::model

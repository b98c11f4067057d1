// SPDX-License-Identifier: MPL-2.0
// The events about replacing the cluster's CA; see event.h.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/features/machines/model/ca_rotation.h"

namespace core::model {

// A rotation begins, is forced, enters another phase or ends.
struct CaRotationChanged {
  static constexpr std::uint16_t kType = 130;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "CARotationChanged";
  CaRotation rotation;
  Index replaces;                  // modify index of the stored rotation; 0: there is none
  std::vector<RecordKey> removed;  // tickets that end, and the members' progress
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Rotation", &CaRotationChanged::rotation);
    visit("Replaces", &CaRotationChanged::replaces);
    visit("Removed", &CaRotationChanged::removed);
  }
};

// A member has completed a phase. Nothing is stored if the rotation has moved to another phase meanwhile.
struct CaStepCompleted {
  static constexpr std::uint16_t kType = 131;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "CAStepCompleted";
  std::string member;
  std::uint64_t step = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &CaStepCompleted::member);
    visit("Step", &CaStepCompleted::step);
  }
};

}  // namespace core::model

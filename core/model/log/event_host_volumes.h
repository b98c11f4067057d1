// SPDX-License-Identifier: MPL-2.0
// The event about host volumes that are made by command; see event.h.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/alloc/eval.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

struct HostVolumesChanged {
  static constexpr std::uint16_t kType = 90;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "HostVolumesChanged";
  std::optional<DynamicHostVolume> volume;  // new contents
  Index replaces;                           // modify index of the record with the old contents; 0: it is new
  std::vector<RecordKey> removed;           // volumes, with the claims on them, or single claims
  std::vector<Evaluation> evals;            // of jobs that may now run on the volume's node
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &HostVolumesChanged::volume);
    visit("Replaces", &HostVolumesChanged::replaces);
    visit("Removed", &HostVolumesChanged::removed);
    visit("Evals", &HostVolumesChanged::evals);
  }
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// The event about the backups of host volumes (core/features/volumes/model/backups.h); see event.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/features/volumes/model/backups.h"
#include "core/model/alloc/eval.h"

namespace core::model {

// Refused unless both records are as the proposer saw them. An index of 0: there was no such record.
struct VolumeBackupsChanged {
  static constexpr std::uint16_t kType = 190;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "VolumeBackupsChanged";
  static constexpr bool kSparesNodes = true;
  std::string ns, id;  // of the volume
  Index backups_index, volume_index;
  std::optional<VolumeBackups> backups = {};     // unset: the record is removed
  std::optional<DynamicHostVolume> volume = {};  // unset: it stays as it is. An adoption may create it.
  bool unused = false;                           // also refused while an allocation has the volume
  std::vector<AllocId> stop = {};
  std::vector<Evaluation> evals = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeBackupsChanged::ns);
    visit("VolumeID", &VolumeBackupsChanged::id);
    visit("BackupsIndex", &VolumeBackupsChanged::backups_index);
    visit("VolumeIndex", &VolumeBackupsChanged::volume_index);
    visit("Backups", &VolumeBackupsChanged::backups);
    visit("Volume", &VolumeBackupsChanged::volume);
    visit("Unused", &VolumeBackupsChanged::unused);
    visit("Stop", &VolumeBackupsChanged::stop);
    visit("Evals", &VolumeBackupsChanged::evals);
  }
};

}  // namespace core::model

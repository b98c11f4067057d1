// SPDX-License-Identifier: MPL-2.0
// The writes of a backup (core/features/machines/backup/backup_duty.h). Only servers send them.
#pragma once

#include "core/base/feature_level.h"
#include "core/model/log/event_backups.h"

namespace core::server {

struct NoteBackup {
  static constexpr const char* kName = "Cluster.NoteBackup";
  static constexpr std::uint16_t kMethod = 120;
  static constexpr FeatureLevel kSince = kLevel4;
  model::BackupNoted noted;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Noted", &NoteBackup::noted);
  }
};
struct SealRecoveryKit {
  static constexpr const char* kName = "Cluster.SealRecoveryKit";
  static constexpr std::uint16_t kMethod = 121;
  static constexpr FeatureLevel kSince = kLevel4;
  model::RecoveryKitSealed sealed;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Sealed", &SealRecoveryKit::sealed);
  }
};

}  // namespace core::server

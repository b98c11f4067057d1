// SPDX-License-Identifier: MPL-2.0
// Events of backups and of the time after a restore.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/model/node/node.h"
#include "core/model/record.h"

namespace core::model {

inline const RecordKey kBackupRecord{RecordKind::cluster, "backup"};
inline const RecordKey kRecoveryRecord{RecordKind::cluster, "recovery"};

struct BackupStatus {
  Duration every{};  // 0: the server that answers has no schedule
  Timestamp saved;   // the newest good backup, and the following four
  std::string where, server;
  std::uint64_t bytes = 0;
  bool has_keys = false;
  Timestamp attempted;
  std::string error;  // of that attempt
  // Of the newest good backup, if it is a file: it is on the disk of data_dir; it is on network storage.
  bool beside_state = false, remote = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Every", &BackupStatus::every);
    visit("Saved", &BackupStatus::saved);
    visit("Where", &BackupStatus::where);
    visit("Server", &BackupStatus::server);
    visit("Bytes", &BackupStatus::bytes);
    visit("HasKeys", &BackupStatus::has_keys);
    visit("Attempted", &BackupStatus::attempted);
    visit("Error", &BackupStatus::error);
    visit("BesideState", &BackupStatus::beside_state);
    visit("Remote", &BackupStatus::remote);
  }

  // The status after `attempt`. One that saved nothing leaves the newest good backup as it is.
  BackupStatus after(const BackupStatus& attempt) const {
    auto next = attempt.saved.at.set() ? attempt : *this;
    next.every = attempt.every;
    next.attempted = attempt.attempted;
    next.error = attempt.error;
    return next;
  }
};

struct RecoveryRecord {  // both in base64
  std::string public_key;
  std::string sealed;  // a RecoveryKit (core/features/machines/membership/enrollment.h)
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PublicKey", &RecoveryRecord::public_key);
    visit("Sealed", &RecoveryRecord::sealed);
  }
};

// Progress of the roll call after a restore (core/model/settings/restore_roll.h).
struct RestoreRollCalled {
  static constexpr std::uint16_t kType = 120;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "RestoreRollCalled";
  Index epoch;
  std::vector<NodeId> released;  // they have reported, or an operator has purged them
  bool gathered = false;         // the nodes have had their time to find the servers
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Epoch", &RestoreRollCalled::epoch);
    visit("Released", &RestoreRollCalled::released);
    visit("Gathered", &RestoreRollCalled::gathered);
  }
};

// An attempt at a backup has ended.
struct BackupNoted {
  static constexpr std::uint16_t kType = 121;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "BackupNoted";
  BackupStatus attempt;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Attempt", &BackupNoted::attempt);
  }
};

// The cluster's keys, encrypted for the holder of the recovery key.
struct RecoveryKitSealed {
  static constexpr std::uint16_t kType = 122;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "RecoveryKitSealed";
  RecoveryRecord kit;
  // The modify index of the kit that this one renews, so that it does not undo a change of the recovery key.
  // 0: this is such a change.
  Index renews;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kit", &RecoveryKitSealed::kit);
    visit("Renews", &RecoveryKitSealed::renews);
  }
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// Requests about the backups of host volumes (core/features/volumes/model/backups.h). A node hears with its
// assignments that it has work, as it does for the volumes themselves (host_volume_api.h).
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/base/feature_level.h"
#include "core/features/volumes/model/backups.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

enum class BackupOperation {
  list,
  backup,
  restore,
  cancel,
  take_over,  // a backup that accepts the repository as it is
  forget,     // confirms that the backups have ended
  extract     // copies a backup into the trash
};
constexpr std::array<std::string_view, 7> words(BackupOperation) {
  return {"list", "backup", "restore", "cancel", "take-over", "forget", "extract"};
}

inline constexpr const char* kAnyNode = "*";

// Begins a run, preempting a scheduled one. The answer does not wait for the run; its result appears in
// VolumeBackups::outcomes.
struct RunVolumeBackup {
  static constexpr const char* kName = "HostVolume.Backup";
  static constexpr std::uint16_t kMethod = 193;
  static constexpr FeatureLevel kSince = kLevel4;
  BackupOperation operation = BackupOperation::backup;
  std::string ns, volume;
  std::string run;          // its id, a new UUID
  std::string backup = {};  // restore: the beginning of its id; empty: the newest
  std::string node = {};    // list, restore: a name, the beginning of an id, or kAnyNode; empty: the volume's
  model::CopyTarget extracts = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Wish", &RunVolumeBackup::operation);
    visit("Namespace", &RunVolumeBackup::ns);
    visit("VolumeID", &RunVolumeBackup::volume);
    visit("RunID", &RunVolumeBackup::run);
    visit("BackupID", &RunVolumeBackup::backup);
    visit("Node", &RunVolumeBackup::node);
    visit("Extracts", &RunVolumeBackup::extracts);
  }
};

// Asks for NodeOrders::backups alone, and waits for the secrets. The answer is the JSON of that list.
struct FetchBackupOrders {
  static constexpr const char* kName = "HostVolume.FetchBackups";
  static constexpr std::uint16_t kMethod = 191;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchBackupOrders::node);
    visit("SecretID", &FetchBackupOrders::secret_id);
  }
};

// A report about a stage that is over succeeds, and has no effect.
struct ReportVolumeBackup {
  static constexpr const char* kName = "HostVolume.ReportBackup";
  static constexpr std::uint16_t kMethod = 192;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  model::BackupReport report;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportVolumeBackup::node);
    visit("SecretID", &ReportVolumeBackup::secret_id);
    visit("Report", &ReportVolumeBackup::report);
  }
};

Result<Prepared> prepare(const RunVolumeBackup& command, Setting& s);
Result<Prepared> prepare(ReportVolumeBackup&& command, Setting& s);

bool names_unknown_order(const ReportVolumeBackup& command, const model::StateView& view);

}  // namespace core::server

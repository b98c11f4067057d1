// SPDX-License-Identifier: MPL-2.0
// Scheduled backups: their stored status, when the next is due, and which may be deleted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/model/log/event_backups.h"

namespace core::server {

using model::BackupStatus;
using model::kBackupRecord;
using model::kRecoveryRecord;
using model::RecoveryRecord;

inline model::Record cluster_record(const model::RecordKey& key, std::string json) {
  return {
      .kind = key.kind, .name = key.name, .doc = {std::move(json)}, .create_index = {}, .modify_index = {}};
}

// The block `snapshot_schedule`.
struct BackupPlan {
  Duration every{};
  std::int64_t keep = 0;
  std::string path;  // a directory, which may be relative to data_dir, or s3://bucket/prefix
  std::string s3_endpoint = {}, s3_region = {}, s3_access_key = {}, s3_secret_key = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Every", &BackupPlan::every);
    visit("Keep", &BackupPlan::keep);
    visit("Path", &BackupPlan::path);
    visit("S3Endpoint", &BackupPlan::s3_endpoint);
    visit("S3Region", &BackupPlan::s3_region);
    visit("S3AccessKey", &BackupPlan::s3_access_key);
    visit("S3SecretKey", &BackupPlan::s3_secret_key);
  }
};

// The first backup of a cluster, and another attempt after a failure, come within a minute. `since`: when
// this server began to lead.
bool backup_due(const BackupStatus& last, Duration every, WallTime since, WallTime now);
// Whether two backups in a row are missing.
bool backup_overdue(const BackupStatus& status, WallTime now);

inline constexpr std::string_view kBackupNames = "nomad-";
// Names sort by time. Clusters that share a place do not delete each other's backups.
std::string backup_prefix(std::string_view cluster_id);
std::string backup_name(std::string_view cluster_id, WallTime at);
// Returns this cluster's backups among the files, except the newest `keep`. Never returns `newest`, even if a
// clock was wrong.
std::vector<std::string> surplus_backups(std::vector<std::string> names, std::string_view cluster_id,
                                         std::string_view newest, std::int64_t keep);
// The backups of all clusters among the files, the newest first.
std::vector<std::string> newest_backups(std::vector<std::string> names);
// REQUIRES: the name is one of newest_backups().
std::string cluster_of_backup(const std::string& name);

}  // namespace core::server

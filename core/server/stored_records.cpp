// SPDX-License-Identifier: MPL-2.0
#include "core/server/stored_records.h"

#include "core/health/problem.h"
#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"
#include "core/model/access/members.h"
#include "core/model/alloc/job_health.h"
#include "core/model/feature_table.h"
#include "core/model/job/job_records.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/settings/scheduler_config.h"
#include "core/model/settings/server_conditions.h"
#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/model/volume/instance_volumes.h"
#include "core/model/volume/volume_history.h"
#include "core/server/cluster/autopilot_settings.h"
#include "core/server/cluster/backups.h"
#include "core/server/commands/csi_work.h"

namespace core::server {
namespace {

using model::contents_as;

std::any contents_by_feature(const model::Record& record) {
  const auto* row = find_row(&Feature::model, &model::FeatureTable::records,
                             [&](const auto& one) { return one.has(record); });
  return row != nullptr ? row->decode(record) : std::any();
}

std::any contents_by_kind(const model::Record& record) {
  using enum model::RecordKind;
  switch (record.kind) {
    case name_space:
      return contents_as<model::Namespace>(record);
    case node_pool:
      return contents_as<model::NodePool>(record);
    case acl_policy:
      return contents_as<model::AclPolicy>(record);
    case acl_role:
      return contents_as<model::AclRole>(record);
    case acl_token:
      return contents_as<model::AclToken>(record);
    case csi_volume:
      return contents_as<model::CsiVolume>(record);
    case csi_listing:
      return contents_as<CsiListing>(record);
    case autopilot:
      return contents_as<AutopilotSettings>(record);
    case scheduler_config:
      return contents_as<model::SchedulerConfig>(record);
    case acl_auth_method:
      return contents_as<model::AuthMethod>(record);
    case acl_binding_rule:
      return contents_as<model::BindingRule>(record);
    case scaling_events:
      return contents_as<model::ScalingHistory>(record);
    case host_volume:
      return contents_as<model::DynamicHostVolume>(record);
    case host_volume_claim:
      return contents_as<model::VolumeClaim>(record);
    case job_attachments:
      return {};
    case volume_backups:
    case volume_move:
      return contents_by_feature(record);
    case volume_history:
      return contents_as<model::VolumeHistory>(record);
    case job_health:
      return contents_as<model::JobHealth>(record);
    case problem:
      return contents_as<health::Problem>(record);
    case acl_secret:
      return record.name.starts_with(model::kOneTimePrefix) ? contents_as<model::AclOneTime>(record)
                                                            : contents_as<model::AclSecret>(record);
    case cluster:
      if (key(record) == model::kEpochsRecord) return contents_as<model::Epochs>(record);
      if (key(record) == model::kRestoreRollRecord) return contents_as<model::RestoreRoll>(record);
      if (key(record) == model::kLevelRecord) return contents_as<model::StoredLevel>(record);
      if (key(record) == model::kServerConditionsRecord) return contents_as<model::ServerConditions>(record);
      if (key(record) == kBackupRecord) return contents_as<BackupStatus>(record);
      if (key(record) == kRecoveryRecord) return contents_as<RecoveryRecord>(record);
      if (record.name.starts_with(model::kMemberRecords)) return contents_as<model::ClusterMember>(record);
      return contents_by_feature(record);
    case name_address:   // only core/features/network/server reads it, once
    case acl_bootstrap:  // only its existence and index count
      return {};
  }
  UNREACHABLE();
}

}  // namespace

model::RecordPtr stored_record(model::Record record) {
  record.contents.value.reset();
  record.contents.value = contents_by_kind(record);
  return std::make_shared<const model::Record>(std::move(record));
}

}  // namespace core::server

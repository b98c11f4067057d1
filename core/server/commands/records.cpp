// SPDX-License-Identifier: MPL-2.0
// Records that operators set by name. Whether a record that is to be removed is still in use depends on the
// order of the log, so the state machine checks it. Volumes and variables of a namespace are checked here,
// because logs of earlier releases delete namespaces that have some, and must be applied as they were.
#include "core/server/commands/records.h"
#include "core/model/settings/server_conditions.h"

#include <algorithm>

#include "core/model/access/acl_enforcement.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/settings/scheduler_config.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/server/cluster/autopilot_settings.h"
#include "core/server/commands/replication.h"

namespace core::server {
namespace {

using model::RecordKind;

const Error kWrittenWithJobs{Errc::denied,
                             "scaling events cannot be written directly: they change only with their job"};
const Error kWrittenByServers{Errc::denied, "only servers may change the cluster's internal records"};

// The record as it is to be stored: checked, and with its digest.
template <class T>
Result<model::Record> stored_form(const model::Record& given) {
  TRY(auto value, from_json<T>(given.doc.text));
  TRY(model::validate(value));
  return model::to_record(std::move(value));
}

Result<model::Record> checked_autopilot(const model::Record& given) {
  TRY(auto settings, from_json<AutopilotSettings>(given.doc.text));
  TRY(check(settings));
  return model::to_record(std::move(settings));
}

Result<model::Record> checked_record(const model::Record& given, const Setting& s) {
  switch (given.kind) {
    case RecordKind::name_space:
      return stored_form<model::Namespace>(given);
    case RecordKind::node_pool:
      return stored_form<model::NodePool>(given);
    case RecordKind::acl_policy:
      return checked_policy(given);
    case RecordKind::acl_role:
      return checked_role(given, s);
    case RecordKind::acl_token:
      return checked_token(given, s);
    case RecordKind::acl_auth_method:
      return checked_auth_method(given, s);
    case RecordKind::acl_binding_rule:
      return checked_binding_rule(given, s);
    case RecordKind::scheduler_config: {
      TRY(auto config, from_json<model::SchedulerConfig>(given.doc.text));
      TRY(config, model::checked(std::move(config)));
      return model::to_record(config);
    }
    case RecordKind::acl_secret:
    case RecordKind::acl_bootstrap:
      return given;
    case RecordKind::autopilot:
      return checked_autopilot(given);
    case RecordKind::csi_volume:  // csi.cpp
    case RecordKind::csi_listing:
    case RecordKind::host_volume:  // host_volumes.cpp
    case RecordKind::host_volume_claim:
    case RecordKind::volume_move:
    case RecordKind::volume_history:
      return Error{
          Errc::denied,
          "this request cannot change or delete a volume: use the \"nomad volume\" commands or /v1/volume"};
    case RecordKind::scaling_events:
      return kWrittenWithJobs;
    case RecordKind::job_attachments:
    case RecordKind::volume_backups:
    case RecordKind::job_health:
    case RecordKind::name_address:
    case RecordKind::problem:
      return kWrittenByServers;
    case RecordKind::cluster:
      if (key(given) == model::kServerConditionsRecord) {
        TRY(const auto conditions, from_json<model::ServerConditions>(given.doc.text));
        return model::server_conditions_record(conditions);
      }
      if (key(given) != model::kAclEnforcedRecord) return kWrittenByServers;
      return model::acl_enforced_record();
  }
  UNREACHABLE();
}

Status check_empty(const std::string& ns, const Setting& s) {
  const auto has = [&](const char* what) {
    return Error{Errc::rejected, "namespace " + quoted(ns) + " has " + what +
                                     " associated with it in regions: [" + std::string(s.region) + "]"};
  };
  bool volumes = false, variables = false;
  model::each_csi_volume(s.view, [&](const auto& volume, const auto&) { volumes |= volume.ns == ns; });
  model::each_dynamic_host_volume(s.view,
                                  [&](const auto& volume, const auto&) { volumes |= volume.ns == ns; });
  s.view.each_variable([&](const auto& variable) {
    variables |= variable->key.ns == ns && !model::is_internal(variable->key);
  });
  if (volumes) return has("volumes");
  if (variables) return has("variables");
  return Unit{};
}

Status check_removal(const model::RecordKey& record, const Setting& s,
                     std::vector<model::RecordKey>& removed) {
  switch (record.kind) {
    case RecordKind::name_space:
      if (record.name == model::kDefaultNamespace)
        return Error{Errc::rejected, "can not delete default namespace"};
      if (!s.view.record(record)) return Error{Errc::rejected, "namespace not found"};
      return check_empty(record.name, s);
    case RecordKind::node_pool:
      if (model::is_built_in_pool(record.name))
        return Error{Errc::rejected, "deleting node pool " + quoted(record.name) + " is not allowed"};
      if (!s.view.record(record)) return Error{Errc::rejected, "node pool " + record.name + " not found"};
      return Unit{};
    case RecordKind::acl_role:
      if (!s.view.record(record)) return Error{Errc::not_found, "ACL role not found"};
      return Unit{};
    case RecordKind::acl_token:
      return remove_token(record.name, s, removed);
    case RecordKind::acl_auth_method:
      return remove_auth_method(record.name, s, removed);
    case RecordKind::acl_binding_rule:
      if (!s.view.record(record)) return Error{Errc::not_found, "ACL binding rule not found"};
      return Unit{};
    case RecordKind::acl_policy:
    case RecordKind::acl_secret:
    case RecordKind::acl_bootstrap:
    case RecordKind::autopilot:
      return Unit{};
    case RecordKind::csi_volume:
    case RecordKind::csi_listing:
    case RecordKind::host_volume:
    case RecordKind::host_volume_claim:
    case RecordKind::volume_move:
    case RecordKind::volume_history:
      return Error{
          Errc::denied,
          "this request cannot change or delete a volume: use the \"nomad volume\" commands or /v1/volume"};
    case RecordKind::scheduler_config:
      return Error{Errc::denied, "the scheduler configuration can be changed, not deleted"};
    case RecordKind::scaling_events:
      return kWrittenWithJobs;
    case RecordKind::job_attachments:
    case RecordKind::volume_backups:
    case RecordKind::job_health:
    case RecordKind::name_address:
    case RecordKind::problem:
      return kWrittenByServers;
    case RecordKind::cluster:
      return record == model::kAclEnforcedRecord ? ok_status() : kWrittenByServers;
  }
  UNREACHABLE();
}

}  // namespace

Result<Prepared> prepare(ChangeRecords&& command, Setting& s) {
  auto& event = command.change;
  for (auto& record : event.records) {
    if (command.copied && is_replicated(record.kind)) continue;
    TRY(auto ready, checked_record(record, s));
    record = std::move(ready);
  }
  const auto asked = event.removed;
  for (const auto& record : asked) TRY(check_removal(record, s, event.removed));
  if (!command.copied && std::any_of(event.records.begin(), event.records.end(), [](const auto& record) {
        return record.kind == RecordKind::acl_token || record.kind == RecordKind::acl_secret;
      }))
    forget_expired(s, event.removed);
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace core::server

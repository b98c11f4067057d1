// SPDX-License-Identifier: MPL-2.0
// Records: small objects that operators create by name, such as namespaces, node pools, ACL objects and CSI
// volumes. All kinds are stored alike, as the JSON that the API shows, without the indexes. Each kind has a
// struct for its contents.
#pragma once

#include <any>
#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/digests/digest.h"
#include "core/base/fields.h"
#include "core/base/text/base64.h"

namespace core::model {

// The words are part of the log format and of the state database.
enum class RecordKind : std::uint8_t {
  name_space,
  node_pool,
  acl_policy,
  acl_role,
  acl_token,
  acl_secret,
  acl_bootstrap,
  csi_volume,  // named "NAMESPACE/ID": core/model/volume/csi_rules.h
  csi_listing,
  autopilot,
  scheduler_config,  // one record: core/model/settings/scheduler_config.h
  acl_auth_method,   // core/model/access/auth_method.h
  acl_binding_rule,
  scaling_events,     // of one job: core/model/job/job_records.h
  host_volume,        // made by command, named "NAMESPACE/ID": core/model/volume/dynamic_host_volume.h
  host_volume_claim,  // likewise
  cluster,            // facts about the cluster that only servers write, from kLevel3 on:
                      // core/model/settings/cluster_level.h
  job_health,         // named "NAMESPACE/JOB", from kLevel3 on: core/model/alloc/job_health.h
  job_attachments,    // named "NAMESPACE/JOB", from kLevel4 on: core/model/job/derived/stored_attachments.h
  volume_backups,     // named "NAMESPACE/ID", from kLevel4 on: core/features/volumes/model/backups.h
  name_address,       // from kLevel4 on: core/features/network/model/member.h
  volume_move,        // named "NAMESPACE/ID", from kLevel4 on: core/features/volumes/model/volume_move.h
  volume_history,     // from kLevel4 on: core/model/volume/volume_history.h
  problem             // from kLevel4 on: core/health/problem.h
};
constexpr std::array<std::string_view, 24> words(RecordKind) {
  return {"namespace",         "node_pool",       "acl_policy",       "acl_role",        "acl_token",
          "acl_secret",        "acl_bootstrap",   "csi_volume",       "csi_listing",     "autopilot",
          "scheduler_config",  "acl_auth_method", "acl_binding_rule", "scaling_events",  "host_volume",
          "host_volume_claim", "cluster",         "job_health",       "job_attachments", "volume_backups",
          "name_address",      "volume_move",     "volume_history",   "problem"};
}

struct RecordKey {
  RecordKind kind = RecordKind::name_space;
  std::string name;
  friend auto operator<=>(const RecordKey&, const RecordKey&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &RecordKey::kind);
    visit("Name", &RecordKey::name);
  }
};

// Where the records of a type are: each type has one as `kPlace`. See StateView::get() and each().
struct RecordPlace {
  RecordKind kind = RecordKind::cluster;
  std::string_view prefix = {};

  RecordKey key(std::string_view name) const { return {kind, std::string(prefix).append(name)}; }
};

// A record's document as its struct (core/server/stored_records.h). A copy is empty, since its document may
// be edited.
struct RecordContents {
  RecordContents() = default;
  RecordContents(const RecordContents&) {}
  RecordContents(RecordContents&&) = default;
  RecordContents& operator=(RecordContents other) {
    value = std::move(other.value);
    return *this;
  }
  ~RecordContents() = default;
  std::any value;
};

struct Record {
  RecordKind kind = RecordKind::name_space;
  std::string name;
  json::Raw doc;
  Index create_index, modify_index;
  RecordContents contents = {};  // not stored; read it with the functions of stored_record.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &Record::kind);
    visit("Name", &Record::name);
    visit("Doc", &Record::doc);
    visit("CreateIndex", &Record::create_index);
    visit("ModifyIndex", &Record::modify_index);
  }
};
using RecordPtr = std::shared_ptr<const Record>;
inline RecordKey key(const Record& record) { return {record.kind, record.name}; }

// Makes the record of a value that has a kKind, a record_name() and a member `hash`, which is set to a digest
// of the other members.
template <class T>
Record to_record(T value) {
  value.hash.clear();
  value.hash = to_base64(sha256(to_json(value)));
  return {.kind = T::kKind,
          .name = std::string(value.record_name()),
          .doc = {to_json(value)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::model

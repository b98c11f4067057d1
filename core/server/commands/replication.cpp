// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/replication.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/limits.h"
#include "core/model/access/acl.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

using model::RecordKind;

// Tokens come before their secrets.
constexpr RecordKind kReplicatedKinds[] = {RecordKind::name_space,      RecordKind::node_pool,
                                           RecordKind::acl_policy,      RecordKind::acl_role,
                                           RecordKind::acl_auth_method, RecordKind::acl_binding_rule,
                                           RecordKind::acl_token,       RecordKind::acl_secret};
// A command is full when its documents have this size.
constexpr std::size_t kCopiedBytesMax = 256 * limits::kKiB;

ChangeRecords copying(std::vector<model::RecordKey> removed = {}) {
  return {.change = {.only_if = {}, .records = {}, .removed = std::move(removed)}, .copied = true};
}

}  // namespace

bool is_replicated(RecordKind kind) {
  return std::find(std::begin(kReplicatedKinds), std::end(kReplicatedKinds), kind) !=
         std::end(kReplicatedKinds);
}

std::vector<model::Record> replicated_records(const model::StateView& view) {
  std::vector<model::Record> out;
  std::set<std::string> global;
  const auto is_shared = [&](const model::Record& record) {
    if (record.kind == RecordKind::node_pool) return !model::is_built_in_pool(record.name);
    if (record.kind == RecordKind::acl_token) {
      const auto token = model::decode_record<model::AclToken>(record);
      return token.ok() && token->global && global.insert(record.name).second;
    }
    if (record.kind != RecordKind::acl_secret) return true;
    if (record.name.starts_with(model::kOneTimePrefix)) return false;
    const auto secret = model::decode_record<model::AclSecret>(record);
    return secret.ok() && global.contains(secret->accessor_id);
  };
  for (const auto kind : kReplicatedKinds)
    view.each_record(kind, [&](const model::RecordPtr& record) {
      if (is_shared(*record))
        out.push_back(
            {.kind = kind, .name = record->name, .doc = record->doc, .create_index = {}, .modify_index = {}});
    });
  return out;
}

std::string digest_of_records(const std::vector<model::Record>& records) {
  return to_base64(sha256(to_json(records)));
}

std::vector<ChangeRecords> changes_towards(const std::vector<model::Record>& own,
                                           std::vector<model::Record> wanted) {
  std::map<model::RecordKey, const model::Record*> unwanted;
  for (const auto& record : own) unwanted.emplace(key(record), &record);
  std::vector<ChangeRecords> out;
  auto bytes = kCopiedBytesMax;
  for (auto& record : wanted) {
    const auto there = unwanted.extract(key(record));
    if (there && there.mapped()->doc.text == record.doc.text) continue;
    if (bytes >= kCopiedBytesMax) out.push_back(copying()), bytes = 0;
    bytes += record.doc.text.size();
    out.back().change.records.push_back(std::move(record));
  }
  std::vector<model::RecordKey> revoked;
  for (const auto& [record, _] : unwanted) {
    if (record.kind == RecordKind::name_space && record.name == model::kDefaultNamespace) continue;
    if (record.kind == RecordKind::name_space || record.kind == RecordKind::node_pool)
      out.push_back(copying({record}));
    else
      revoked.push_back(record);
  }
  if (!revoked.empty()) out.insert(out.begin(), copying(std::move(revoked)));
  return out;
}

}  // namespace core::server

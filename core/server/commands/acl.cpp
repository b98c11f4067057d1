// SPDX-License-Identifier: MPL-2.0
// Checks ACL tokens, policies and roles against the state before they are written, and sets their times.
#include <algorithm>

#include "core/base/limits.h"
#include "core/model/stored_record.h"
#include "core/server/commands/records.h"

namespace core::server {
namespace {

using model::AclLink;
using model::AclPolicy;
using model::AclRole;
using model::AclToken;
using model::is_acl_name;
using model::RecordKind;

constexpr std::size_t kForgottenAtOnce = 4096;

Error bad(std::string_view what, const std::string& why) {
  return invalid(std::string(what) + " 0 invalid: " + why);
}

// Looks the role up by id or by name, and fills in the other.
Status complete(AclLink& link, const Setting& s) {
  bool found = false;
  s.view.each_record(RecordKind::acl_role, [&](const model::RecordPtr& record) {
    const auto role = model::decode_record<AclRole>(*record);
    if (found || !role.ok() || (link.id.empty() ? role->name != link.name : role->id != link.id)) return;
    found = true;
    link = {.id = role->id, .name = role->name};
  });
  if (found) return Unit{};
  return invalid("cannot find role " + (link.id.empty() ? link.name : link.id));
}

Status check_kind(const AclToken& token) {
  const bool given = !token.policies.empty() || !token.roles.empty();
  if (!is_uuid(token.accessor_id)) return bad("token", "the accessor ID is not a UUID");
  if (token.name.size() > limits::kAclTextMax) return bad("token", "token name too long");
  if (token.type == model::kManagementToken)
    return given ? Status(bad("token", "management token cannot be associated with policies or roles"))
                 : Unit{};
  if (token.type != model::kClientToken) return bad("token", "token type must be client or management");
  return given ? Status(Unit{}) : Status(bad("token", "client token missing policies or roles"));
}

Status set_expiration(AclToken& token, WallTime now, const model::TokenLifetimes& allowed) {
  if (!token.expiration_ttl.empty()) {
    auto ttl = parse_duration(token.expiration_ttl);
    if (!ttl.ok()) return bad("token", ttl.error().detail);
    if (*ttl != Duration::zero()) token.expiration_time.at = now + *ttl;
  }
  if (!token.expiration_time.at.set()) return Unit{};
  const Duration left{token.expiration_time.at.ns - now.ns};
  if (left < allowed.least)
    return bad("token", "expiration time cannot be less than " + format_duration(allowed.least) +
                            " in the future (was " + format_duration(left) + ")");
  if (left > allowed.most)
    return bad("token", "expiration time cannot be more than " + format_duration(allowed.most) +
                            " in the future (was " + format_duration(left) + ")");
  return Unit{};
}

Status check_tasks(const model::Workload& tasks) {
  if (tasks.group.empty() && !tasks.task.empty()) return bad("policy", "group must be set to set task");
  if (tasks.job.empty() && !tasks.group.empty()) return bad("policy", "job ID must be set to set group");
  if (tasks.ns.empty()) return bad("policy", "namespace must be set to set job ID");
  if (tasks.ns == "*") return bad("policy", "a policy for tasks needs a specific namespace, not \"*\"");
  return Unit{};
}

// The record of a token's secret is removed together with the token.
void add_secrets(const std::string& accessor, const Setting& s, std::vector<model::RecordKey>& removed) {
  s.view.each_record(RecordKind::acl_secret, [&](const model::RecordPtr& record) {
    const auto secret = model::decode_record<model::AclSecret>(*record);
    if (secret.ok() && secret->accessor_id == accessor) removed.push_back(key(*record));
  });
}

}  // namespace

Result<model::Record> checked_token(const model::Record& given, const Setting& s) {
  TRY(auto token, from_json<AclToken>(given.doc.text));
  TRY(check_kind(token));
  for (auto& role : token.roles) TRY(complete(role, s));
  const auto stored = s.view.record({RecordKind::acl_token, token.accessor_id});
  if (!stored) {
    token.create_time.at = s.now;
    TRY(set_expiration(token, s.now, s.token_lifetimes));
    return model::to_record(std::move(token));
  }
  TRY(const auto before, model::decode_record<AclToken>(*stored));
  if (before.global != token.global) return invalid("cannot toggle global mode of " + token.accessor_id);
  const bool other_end =
      (token.expiration_time.at.set() && token.expiration_time != before.expiration_time) ||
      (!token.expiration_ttl.empty() && token.expiration_ttl != before.expiration_ttl);
  if (other_end) return invalid("cannot update expiration time");
  token.create_time = before.create_time;
  token.expiration_time = before.expiration_time;
  token.expiration_ttl = before.expiration_ttl;
  return model::to_record(std::move(token));
}

Result<model::Record> checked_policy(const model::Record& given) {
  TRY(auto policy, from_json<AclPolicy>(given.doc.text));
  if (!is_acl_name(policy.name)) return bad("policy", "invalid name '" + policy.name + "'");
  if (policy.description.size() > limits::kAclTextMax)
    return bad("policy", "description longer than " + std::to_string(limits::kAclTextMax));
  if (policy.tasks == model::Workload{}) policy.tasks.reset();
  if (policy.tasks) TRY(check_tasks(*policy.tasks));
  return model::to_record(std::move(policy));
}

Result<model::Record> checked_role(const model::Record& given, const Setting& s) {
  TRY(auto role, from_json<AclRole>(given.doc.text));
  if (!is_acl_name(role.name)) return bad("role", "invalid name '" + role.name + "'");
  if (role.description.size() > limits::kAclTextMax)
    return bad("role", "description longer than " + std::to_string(limits::kAclTextMax));
  if (role.policies.empty()) return bad("role", "at least one policy should be specified");
  for (const auto& policy : role.policies)
    if (!s.view.record({RecordKind::acl_policy, policy.name}))
      return invalid("cannot find policy " + policy.name);
  bool taken = false;
  s.view.each_record(RecordKind::acl_role, [&](const model::RecordPtr& record) {
    const auto other = model::decode_record<AclRole>(*record);
    taken = taken || (other.ok() && other->name == role.name && other->id != role.id);
  });
  if (taken) return invalid("role with name " + role.name + " already exists");
  return model::to_record(std::move(role));
}

Status remove_token(const std::string& accessor, const Setting& s, std::vector<model::RecordKey>& removed) {
  if (!s.view.record({RecordKind::acl_token, accessor}))
    return invalid("Cannot delete nonexistent tokens: " + accessor);
  add_secrets(accessor, s, removed);
  return Unit{};
}

void forget_expired(const Setting& s, std::vector<model::RecordKey>& removed) {
  std::vector<std::string> expired;
  s.view.each_record(RecordKind::acl_token, [&](const model::RecordPtr& record) {
    const auto token = model::decode_record<AclToken>(*record);
    if (!token.ok()) return;
    const auto end = token->expiration_time.at;
    if (end.set() && end + limits::kExpiredTokensKept < s.now && expired.size() < kForgottenAtOnce)
      expired.push_back(record->name);
  });
  for (const auto& accessor : expired) {
    removed.push_back({RecordKind::acl_token, accessor});
    add_secrets(accessor, s, removed);
  }
  s.view.each_record(RecordKind::acl_secret, [&](const model::RecordPtr& record) {
    if (!record->name.starts_with(model::kOneTimePrefix)) return;
    const auto token = model::decode_record<model::AclOneTime>(*record);
    if (!token.ok() || (token->expires_at.at.set() && token->expires_at.at < s.now))
      removed.push_back(key(*record));
  });
}

}  // namespace core::server

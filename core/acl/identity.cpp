// SPDX-License-Identifier: MPL-2.0
#include "core/acl/identity.h"

#include <set>

#include "core/model/stored_record.h"

namespace core::acl {
namespace {

using model::RecordKind;

template <class T>
Result<T> readable(const model::Record& record) {
  auto decoded = model::decode_record<T>(record);
  if (!decoded.ok()) return Error{Errc::denied, "Permission denied: " + decoded.error().detail};
  return decoded;
}

// Skips policies that do not exist: they allow nothing.
Status add_policies(const model::StateView& view, const std::set<std::string>& names, Report& out) {
  for (const auto& name : names) {
    const auto record = view.record({RecordKind::acl_policy, name});
    if (!record) continue;
    TRY(auto policy, readable<model::AclPolicy>(*record));
    if (const auto rules = parse_policy(policy.rules); !rules.ok())
      return Error{Errc::denied, "Permission denied: the rules of ACL policy " + core::quoted(name) +
                                     " cannot be read: " + rules.error().detail};
    out.policies.push_back(std::move(policy));
  }
  return Unit{};
}

Status add_roles_and_policies(const model::StateView& view, const model::AclToken& token, Report& out) {
  std::set<std::string> names(token.policies.begin(), token.policies.end());
  for (const auto& link : token.roles) {
    const auto record = view.record({RecordKind::acl_role, link.id});
    if (!record) continue;
    TRY(const auto role, readable<model::AclRole>(*record));
    out.roles.push_back(link.id);
    for (const auto& policy : role.policies) names.insert(policy.name);
  }
  return add_policies(view, names, out);
}

struct Attachment {
  std::optional<model::Workload> tasks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobACL", &Attachment::tasks);
  }
};

}  // namespace

Result<Report> look_up(const model::StateView& view, const std::string& secret_digest) {
  Report out;
  if (secret_digest.empty()) {
    TRY(add_policies(view, {"anonymous"}, out));
    return out;
  }
  const Error unknown{Errc::denied, "ACL token not found"};
  const auto secret = view.record({RecordKind::acl_secret, secret_digest});
  if (!secret) return unknown;
  TRY(const auto link, readable<model::AclSecret>(*secret));
  const auto record = view.record({RecordKind::acl_token, link.accessor_id});
  if (!record) return unknown;
  TRY(const auto token, readable<model::AclToken>(*record));
  out.accessor = token.accessor_id;
  out.name = token.name;
  out.expires = token.expiration_time;
  out.manages = token.type == model::kManagementToken;
  if (!out.manages) TRY(add_roles_and_policies(view, token, out));
  return out;
}

Report look_up(const model::StateView& view, const model::Workload& task) {
  Report out;
  out.task = task;
  view.each_record(RecordKind::acl_policy, [&](const model::RecordPtr& record) {
    const auto* stored = model::contents_of<model::AclPolicy>(*record);
    const auto attached =
        stored != nullptr ? Attachment{stored->tasks} : model::decode_record<Attachment>(*record);
    if (attached.ok() && !(attached->tasks && attached->tasks->includes(task))) return;
    auto policy = model::decode_record<model::AclPolicy>(*record);
    if (policy.ok())
      out.policies.push_back(std::move(*policy));
    else
      out.policies.emplace_back().name = record->name;  // identify() cannot parse its empty rules
  });
  return out;
}

IdentityPtr identify(const Report& report) {
  auto out = std::make_shared<Identity>();
  out->accessor = report.accessor;
  out->name = report.name;
  out->expires = report.expires;
  out->roles = report.roles;
  out->proof = report.proof;
  if (report.task) out->rights = Rights::of_task(*report.task);
  if (report.manages) out->rights = Rights::management();
  bool all_parsed = true;
  for (const auto& policy : report.policies) {
    out->policies.push_back(policy.name);
    const auto rules = parse_policy(policy.rules);
    if (rules.ok()) out->rights.add(*rules);
    all_parsed = all_parsed && rules.ok();
  }
  if (!all_parsed) out->rights = Rights();
  out->stamp = to_json(report);
  return out;
}

}  // namespace core::acl

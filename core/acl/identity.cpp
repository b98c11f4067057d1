// SPDX-License-Identifier: MPL-2.0
#include "core/acl/identity.h"

#include <set>

namespace core::acl {
namespace {

using model::RecordKind;

// Skips policies that do not exist: they allow nothing.
void add_policies(const model::StateView& view, const std::set<std::string>& names, Report& out) {
  for (const auto& name : names)
    if (const auto record = view.record({RecordKind::acl_policy, name}))
      out.policies.push_back(model::from_record<model::AclPolicy>(*record));
}

std::set<std::string> policies_of(const model::StateView& view, const model::AclToken& token) {
  std::set<std::string> out(token.policies.begin(), token.policies.end());
  for (const auto& link : token.roles) {
    const auto record = view.record({RecordKind::acl_role, link.id});
    if (!record) continue;
    for (const auto& policy : model::from_record<model::AclRole>(*record).policies) out.insert(policy.name);
  }
  return out;
}

}  // namespace

Result<Report> look_up(const model::StateView& view, const std::string& secret_digest) {
  Report out;
  if (secret_digest.empty()) {
    add_policies(view, {"anonymous"}, out);
    return out;
  }
  const Error unknown{Errc::denied, "ACL token not found"};
  const auto secret = view.record({RecordKind::acl_secret, secret_digest});
  if (!secret) return unknown;
  const auto record =
      view.record({RecordKind::acl_token, model::from_record<model::AclSecret>(*secret).accessor_id});
  if (!record) return unknown;
  const auto token = model::from_record<model::AclToken>(*record);
  out.accessor = token.accessor_id;
  out.name = token.name;
  out.expires = token.expiration_time;
  out.manages = token.type == model::kManagementToken;
  if (!out.manages) add_policies(view, policies_of(view, token), out);
  return out;
}

Report look_up(const model::StateView& view, const model::Workload& task) {
  Report out;
  out.task = task;
  view.each_record(RecordKind::acl_policy, [&](const model::RecordPtr& record) {
    auto policy = model::from_record<model::AclPolicy>(*record);
    if (policy.tasks && policy.tasks->includes(task)) out.policies.push_back(std::move(policy));
  });
  return out;
}

IdentityPtr identify(const Report& report) {
  auto out = std::make_shared<Identity>();
  out->accessor = report.accessor;
  out->name = report.name;
  out->expires = report.expires;
  if (report.task) out->rights = Rights::of_task(*report.task);
  if (report.manages) out->rights = Rights::management();
  for (const auto& policy : report.policies) {
    out->policies.push_back(policy.name);
    // The rules were valid when the policy was stored. If this release cannot parse them, they allow nothing.
    if (const auto rules = parse_policy(policy.rules); rules.ok()) out->rights.add(*rules);
  }
  out->stamp = to_json(report);
  return out;
}

}  // namespace core::acl

// SPDX-License-Identifier: MPL-2.0
// /v1/acl/policies and roles.
#include <algorithm>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "core/acl/policy.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::model::AclPolicy;
using core::model::AclRole;
using core::model::RecordKind;
using core::server::QueryAnswer;

// Adds the parsed rules, which dashboards show.
std::string with_rules(const std::string& policy) {
  const auto read = core::from_json<AclPolicy>(policy);
  const auto rules =
      read.ok() ? core::acl::parse_policy(read->rules) : core::Result<core::acl::Policy>(read.error());
  return with_member(
      policy, "RulesJSON",
      rules.ok() ? with_member(core::to_json(*rules), "Raw", core::to_json(read->rules)) : "null");
}

bool has_role(const Asker& asker, std::string_view id) {
  return asker.free() || std::count(asker.identity->roles.begin(), asker.identity->roles.end(), id) > 0;
}

constexpr std::string_view kTokenWithRole = "a management token, or a token that has this role";

}  // namespace

void list_policies(const Call& call) {
  read_acl_list(call, RecordKind::acl_policy,
                call.asker().free() ? nullptr : &call.asker().identity->policies);
}

void get_policy(const Call& call) {
  if (!call.asker().free()) {
    const auto& own = call.asker().identity->policies;
    if (std::find(own.begin(), own.end(), call.id()) == own.end())
      return call.fail(
          permission_denied(call.asker(), "a management token, or a token that has this policy"));
  }
  find_acl_object(call, RecordKind::acl_policy, call.id(), "ACL policy not found",
                  [](const Call& c, const QueryAnswer& found) { c.ok(with_rules(*found.json), found); });
}

core::Status set_policy(const Call& call) {
  TRY(auto policy, body_as<AclPolicy>(call));
  if (policy.name != call.id()) return core::invalid("ACL policy name does not match request path");
  const auto rules = core::acl::parse_policy(policy.rules);
  if (!rules.ok()) return core::invalid("policy 0 invalid: " + rules.error().detail);
  call.change({.only_if = {}, .records = {core::model::to_record(std::move(policy))}, .removed = {}});
  return core::ok_status();
}

void delete_policy(const Call& call) {
  call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_policy, call.id()}}});
}

void list_roles(const Call& call) {
  read_acl_list(call, RecordKind::acl_role, call.asker().free() ? nullptr : &call.asker().identity->roles);
}

void get_role(const Call& call) {
  if (!has_role(call.asker(), call.id())) return call.fail(permission_denied(call.asker(), kTokenWithRole));
  find_acl_object(call, RecordKind::acl_role, call.id(), "ACL role not found", answer_with);
}

core::Status get_role_by_name(const Call& call) {
  TRY(auto query, call.query(cs::ListRecords{RecordKind::acl_role}));
  query.filter = "Name == " + filter_value(call.id());
  call.gateway().query(std::move(query), [call](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    const auto document = core::json::parse(found->json ? *found->json : "[]");
    const bool exists = document.ok() && document->root().size() > 0;
    if (!has_role(call.asker(), exists ? document->root().element(0).find("ID").value.string() : ""))
      return call.fail(permission_denied(call.asker(), kTokenWithRole));
    if (!exists) return call.fail(404, "ACL role not found");
    call.ok(document->root().element(0).text(), *found);
  });
  return core::ok_status();
}

core::Status set_role(const Call& call) {
  TRY(auto role, body_as<AclRole>(call));
  const bool named = !call.id().empty();
  if (named && role.id.empty()) role.id = call.id();
  if (named && role.id != call.id()) return core::invalid("ACL role ID does not match request path");
  if (!named && !role.id.empty())
    return core::invalid("to update an ACL role, send the request to /v1/acl/role/<id>");
  const auto write = [role = role](const Call& c) {
    store_acl_object(c, {.only_if = {}, .records = {core::model::to_record(role)}, .removed = {}},
                     answer_with);
  };
  if (named) {
    find_acl_object(call, RecordKind::acl_role, role.id, "ACL role not found",
                    [write](const Call& c, const QueryAnswer&) { write(c); });
    return core::ok_status();
  }
  auto made = role;
  made.id = net::secure::random_uuid();
  store_acl_object(call, {.only_if = {}, .records = {core::model::to_record(std::move(made))}, .removed = {}},
                   answer_with);
  return core::ok_status();
}

void delete_role(const Call& call) {
  call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_role, call.id()}}});
}

}  // namespace agent::http

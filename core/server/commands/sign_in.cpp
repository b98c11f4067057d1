// SPDX-License-Identifier: MPL-2.0
// Checks auth methods and binding rules against the state before they are written, and sets their times. As
// in Nomad, what a change leaves out of the required members stays as it was.
#include "core/filter/filter.h"
#include "core/model/access/auth_method.h"
#include "core/model/stored_record.h"
#include "core/server/commands/records.h"

namespace core::server {
namespace {

using model::AuthMethod;
using model::BindingRule;
using model::RecordKind;

void keep_if_empty(std::string& now, const std::string& before) {
  if (now.empty()) now = before;
}

void keep_unsaid(AuthMethod& method, const AuthMethod& before) {
  keep_if_empty(method.type, before.type);
  keep_if_empty(method.token_locality, before.token_locality);
  keep_if_empty(method.token_name_format, before.token_name_format);
  if (method.max_token_ttl.value == Duration::zero()) method.max_token_ttl = before.max_token_ttl;
  if (!method.config) method.config = before.config;
  method.create_time = before.create_time;
}

void keep_unsaid(BindingRule& rule, const BindingRule& before) {
  keep_if_empty(rule.method, before.method);
  keep_if_empty(rule.bind_type, before.bind_type);
  if (rule.bind_type != model::kBindManagement) keep_if_empty(rule.bind_name, before.bind_name);
  rule.create_time = before.create_time;
}

Status check_only_default(const AuthMethod& method, const Setting& s) {
  std::string other;
  s.view.each_record(RecordKind::acl_auth_method, [&](const model::RecordPtr& record) {
    const auto stored = model::decode_record<AuthMethod>(*record);
    if (stored.ok() && stored->is_default && stored->type == method.type && stored->name != method.name)
      other = stored->name;
  });
  if (other.empty()) return ok_status();
  return invalid("default method for type " + method.type + " already exists: " + other);
}

}  // namespace

Result<model::Record> checked_auth_method(const model::Record& given, const Setting& s) {
  TRY(auto method, from_json<AuthMethod>(given.doc.text));
  method.create_time.at = method.modify_time.at = s.now;
  if (const auto stored = s.view.record({RecordKind::acl_auth_method, method.name})) {
    TRY(const auto before, model::decode_record<AuthMethod>(*stored));
    keep_unsaid(method, before);
  }
  if (const auto fits = model::validate(method); !fits.ok())
    return within("auth method 0 invalid", fits.error());
  if (method.is_default) TRY(check_only_default(method, s));
  return model::to_record(std::move(method));
}

Result<model::Record> checked_binding_rule(const model::Record& given, const Setting& s) {
  TRY(auto rule, from_json<BindingRule>(given.doc.text));
  rule.create_time.at = rule.modify_time.at = s.now;
  if (const auto stored = s.view.record({RecordKind::acl_binding_rule, rule.id})) {
    TRY(const auto before, model::decode_record<BindingRule>(*stored));
    keep_unsaid(rule, before);
  }
  if (const auto fits = model::validate(rule); !fits.ok())
    return within("binding rule 0 invalid", fits.error());
  if (!rule.selector.empty())
    if (const auto selector = filter::Filter::parse(rule.selector); !selector.ok())
      return within("binding rule 0 invalid: selector", selector.error());
  if (!s.view.record({RecordKind::acl_auth_method, rule.method}))
    return invalid("ACL auth method " + rule.method + " not found");
  return model::to_record(std::move(rule));
}

Status remove_auth_method(const std::string& name, const Setting& s, std::vector<model::RecordKey>& removed) {
  if (!s.view.record({RecordKind::acl_auth_method, name}))
    return Error{Errc::not_found, "ACL auth-method not found"};
  s.view.each_record(RecordKind::acl_binding_rule, [&](const model::RecordPtr& record) {
    const auto rule = model::decode_record<BindingRule>(*record);
    if (rule.ok() && rule->method == name) removed.push_back(key(*record));
  });
  return ok_status();
}

}  // namespace core::server

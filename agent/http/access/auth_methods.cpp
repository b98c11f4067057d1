// SPDX-License-Identifier: MPL-2.0
// /v1/acl/auth-method and binding-rule: who may sign in, and as what. Client secrets are stored as encrypted
// variables, not with the method.
#include <utility>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "core/filter/members.h"
#include "core/model/access/auth_method.h"
#include "net/secure/keys.h"
#include "net/tls/context.h"
#include "net/tls/public_key.h"

namespace agent::http {
namespace {

using core::model::AuthConfig;
using core::model::AuthMethod;
using core::model::BindingRule;
using core::model::RecordKind;
using core::server::QueryAnswer;

// A list of what the API shows of each record in a list.
template <class Entry>
std::string stubs_of(const QueryAnswer& answer) {
  const auto all = core::from_json<std::vector<Entry>>(*answer.json);
  return all.ok() && !all->empty() ? core::to_json(*all) : "[]";
}

template <class Entry>
void list_stubs(const Call& call, RecordKind kind) {
  auto query = call.query(cs::ListRecords{kind});
  if (!query.ok()) return call.fail(query.error());
  call.read(std::move(*query), "", stubs_of<Entry>);
}

// Keys and certificates that cannot be used would only be noticed by those who sign in.
core::Status check_keys(const AuthConfig& config) {
  for (const auto& pem : config.public_keys)
    if (const auto key = net::tls::PublicKey::from_pem(pem); !key.ok())
      return core::within("JWTValidationPubKeys", key.error());
  const auto check_authority = [](const char* member, const std::string& pem) -> core::Status {
    if (pem.empty()) return core::ok_status();
    const auto trusted = net::tls::Context::of_client({.ca_pem = pem});
    return trusted.ok() ? core::ok_status() : core::Status(core::within(member, trusted.error()));
  };
  TRY(check_authority("JWKSCACert", config.jwks_ca));
  for (const auto& pem : config.discovery_ca) TRY(check_authority("DiscoveryCaPem", pem));
  return core::ok_status();
}

// Answers with the method, once its client secret is stored, too.
void keep_client_secret(const Call& call, const QueryAnswer& stored, const AuthMethod& method,
                        std::string secret) {
  core::server::SetVariable command;
  command.variable = {"default", secret_path(method)};
  command.items = {{secret_item(*method.config), std::move(secret)}};
  call.submit(std::move(command), [call, stored](const core::Result<core::server::Answer>& kept) {
    if (!kept.ok())
      return call.fail(core::within("the auth method is stored, but not its client secret", kept.error()));
    answer_with(call, stored);
  });
}

}  // namespace

// The list is public, and the configuration of its methods is not.
void list_auth_methods(const Call& call) {
  const auto list = [](const Call& allowed) {
    list_stubs<core::model::AuthMethodStub>(allowed, RecordKind::acl_auth_method);
  };
  const auto filter = call.request().query.get("filter").value_or("");
  if (core::filter::looks_only_at(filter, {"Name", "Type", "Default", "Hash", "CreateIndex", "ModifyIndex"}))
    return list(call);
  call.authorize(Right::management, "", list);
}

void get_auth_method(const Call& call) {
  find_acl_object(call, RecordKind::acl_auth_method, call.id(), "ACL auth-method not found", answer_with);
}

core::Status set_auth_method(const Call& call) {
  TRY(auto method, body_as<AuthMethod>(call));
  if (!call.id().empty() && method.name.empty()) method.name = call.id();
  if (!call.id().empty() && method.name != call.id())
    return core::invalid("ACL auth method name does not match request path");
  std::string secret;
  if (auto& config = method.config) {
    if (const auto usable = check_keys(*config); !usable.ok())
      return core::within("auth method 0 invalid", usable.error());
    if (!config->client_secret.empty() && config->client_secret != core::model::kRedacted)
      secret = std::exchange(config->client_secret, std::string(core::model::kRedacted));
    if (config->client_secret.empty() && method.type == core::model::kOidcMethod)
      secret = net::secure::random_uuid();
  }
  store_acl_object(call, {.only_if = {}, .records = {core::model::to_record(method)}, .removed = {}},
                   [method = method, secret](const Call& c, const QueryAnswer& stored) {
                     secret.empty() ? answer_with(c, stored) : keep_client_secret(c, stored, method, secret);
                   });
  return core::ok_status();
}

void delete_auth_method(const Call& call) {
  find_acl_object(call, RecordKind::acl_auth_method, call.id(), "ACL auth-method not found",
                  [](const Call& c, const QueryAnswer& found) {
                    const auto method = core::from_json<AuthMethod>(*found.json);
                    core::model::RecordsChanged gone{
                        .only_if = {}, .records = {}, .removed = {{RecordKind::acl_auth_method, c.id()}}};
                    if (!method.ok() || method->type != core::model::kOidcMethod)
                      return c.change(std::move(gone));
                    c.submit(core::server::DeleteVariable{{.variable = {"default", secret_path(*method)},
                                                           .check_index = {}}},
                             [c, gone](const core::Result<core::server::Answer>& forgotten) {
                               forgotten.ok() ? c.change(gone) : c.fail(forgotten.error());
                             });
                  });
}

void list_binding_rules(const Call& call) {
  list_stubs<core::model::BindingRuleStub>(call, RecordKind::acl_binding_rule);
}

void get_binding_rule(const Call& call) {
  find_acl_object(call, RecordKind::acl_binding_rule, call.id(), "ACL binding rule not found", answer_with);
}

core::Status set_binding_rule(const Call& call) {
  TRY(auto rule, body_as<BindingRule>(call));
  const bool named = !call.id().empty();
  if (named && rule.id.empty()) rule.id = call.id();
  if (named && rule.id != call.id()) return core::invalid("ACL binding rule ID does not match request path");
  if (!named && !rule.id.empty())
    return core::invalid("to update an ACL binding rule, send the request to /v1/acl/binding-rule/<id>");
  if (!named) rule.id = net::secure::random_uuid();
  const auto write = [rule = rule](const Call& c) {
    store_acl_object(c, {.only_if = {}, .records = {core::model::to_record(rule)}, .removed = {}},
                     answer_with);
  };
  if (!named) {
    write(call);
    return core::ok_status();
  }
  find_acl_object(call, RecordKind::acl_binding_rule, rule.id, "ACL binding rule not found",
                  [write](const Call& c, const QueryAnswer&) { write(c); });
  return core::ok_status();
}

void delete_binding_rule(const Call& call) {
  call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_binding_rule, call.id()}}});
}

}  // namespace agent::http

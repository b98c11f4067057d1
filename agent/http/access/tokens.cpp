// SPDX-License-Identifier: MPL-2.0
// /v1/acl/token: tokens. The secret is made here. Servers check requests against its digest, and
// keep it sealed for management tokens to read back (token_secrets.h).
#include "agent/http/access/acl_answers.h"
#include "agent/http/access/token_secrets.h"
#include "agent/http/request_body.h"
#include "core/model/access/acl_enforcement.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::model::AclToken;
using core::model::RecordKind;
using core::server::QueryAnswer;

struct TokenBody : AclToken {
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    AclToken::fields(visit);
    visit("SecretID", &TokenBody::secret_id);
  }
};

struct BootstrapBody {
  std::string secret;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("BootstrapSecret", &BootstrapBody::secret);
  }
};

void tell_secret(const Call& call, const QueryAnswer& token, const std::string& secret) {
  call.ok(with_member(*token.json, "SecretID", core::to_json(secret)), token);
}

enum class ReadBack { no, yes };

// Stores the token, the record that leads from its secret to it, and `change`, all in one step.
void make_token(const Call& call, AclToken token, const std::string& secret,
                core::model::RecordsChanged change, ReadBack read_back = ReadBack::no) {
  change.records.insert(change.records.begin(),
                        {core::model::to_record(token),
                         core::model::secret_record(net::secure::secret_digest(secret), token.accessor_id)});
  store_acl_object(call, std::move(change), [secret, read_back](const Call& c, const QueryAnswer& stored) {
    const auto made = core::from_json<AclToken>(*stored.json);
    if (read_back == ReadBack::no || !made.ok()) return tell_secret(c, stored, secret);
    keep_token_secret(c, *made, secret, [c, stored, secret] { tell_secret(c, stored, secret); });
  });
}

// Fails if another token already has this accessor id or this secret.
void make_fresh_token(const Call& call, AclToken token, const std::string& secret, ReadBack read_back) {
  core::model::RecordsChanged fresh{
      .only_if = {{{RecordKind::acl_token, token.accessor_id}, {}},
                  {{RecordKind::acl_secret, net::secure::secret_digest(secret)}, {}}},
      .records = {},
      .removed = {}};
  make_token(call, std::move(token), secret, std::move(fresh), read_back);
}

void answer_with_secret(const Call& call, const QueryAnswer& found) {
  const auto token = core::from_json<AclToken>(*found.json);
  if (!token.ok()) return call.fail(token.error());
  if (call.request().query.has("at")) return tell_secret(call, found, "");  // history shows no secrets
  if (call.asker().identity != nullptr && call.asker().identity->accessor == token->accessor_id)
    return tell_secret(call, found, call.asker().token);
  read_token_secret(call, *token,
                    [call, found](const std::string& secret) { tell_secret(call, found, secret); });
}

void change_token(const Call& call, const AclToken& token) {
  find_acl_object(call, RecordKind::acl_token, token.accessor_id, "cannot find token " + token.accessor_id,
                  [token](const Call& c, const QueryAnswer&) {
                    store_acl_object(
                        c, {.only_if = {}, .records = {core::model::to_record(token)}, .removed = {}},
                        answer_with_secret);
                  });
}

// Global tokens are changed in the authoritative region. Calls `here` for all others.
void where_it_is_kept(const Call& call, const std::string& accessor, std::function<void()> here) {
  if (call.api().self.authority.empty()) return here();
  core::server::Query query{cs::GetRecord{RecordKind::acl_token, accessor}};
  call.gateway().query(
      std::move(query), [call, here = std::move(here)](const core::Result<QueryAnswer>& found) {
        if (!found.ok()) return call.fail(found.error());
        // One that is not known here may be so new that it is not copied yet.
        const auto token = core::from_json<AclToken>(found->json ? *found->json : R"({"Global":true})");
        if (!token.ok() || !token->global || !call.passed_to_authority()) here();
      });
}

// The first token of a cluster, or the first after an operator allowed a new bootstrap.
void bootstrap_with(const Call& call, const std::string& secret, core::Index reset) {
  AclToken token;
  token.accessor_id = net::secure::random_uuid();
  token.name = "Bootstrap Token";
  token.type = core::model::kManagementToken;
  token.global = true;
  core::model::RecordsChanged change{
      .only_if = {{core::model::kBootstrapRecord, reset}}, .records = {}, .removed = {}};
  change.records.push_back({.kind = core::model::kBootstrapRecord.kind,
                            .name = core::model::kBootstrapRecord.name,
                            .doc = {"{\"AccessorID\":\"" + token.accessor_id + "\"}"},
                            .create_index = {},
                            .modify_index = {}});
  make_token(call, std::move(token), secret, std::move(change));
}

// The token shown for requests that have none, or need none.
std::string token_of_all(const std::string& accessor, const std::string& name) {
  AclToken token;
  token.accessor_id = accessor;
  token.name = name;
  token.type = "client";
  if (accessor == "anonymous") token.policies = {accessor};
  return with_member(core::to_json(token), "SecretID", "\"\"");
}

}  // namespace

core::Status bootstrap_acl(const Call& call) {
  BootstrapBody body;
  if (!call.request().body.empty()) {
    TRY(auto given, body_as<BootstrapBody>(call));
    body = std::move(given);
  }
  if (!body.secret.empty() && !core::is_uuid(body.secret)) return core::invalid("invalid acl token");
  const auto secret = body.secret.empty() ? net::secure::random_uuid() : body.secret;
  const auto& expected = call.api().self.acl_bootstrap_digest;
  if (const auto digest = expected ? expected() : "";
      !digest.empty() && digest != net::secure::secret_digest(secret))
    return core::Error{core::Errc::denied, "the first token is reserved for `nomad cluster init`"};
  TRY(auto query,
      call.query(cs::GetRecord{core::model::kBootstrapRecord.kind, core::model::kBootstrapRecord.name}));
  call.gateway().query(std::move(query), [call, secret](const core::Result<QueryAnswer>& done) {
    if (!done.ok()) return call.fail(done.error());
    const auto reset = call.api().self.acl_reset ? call.api().self.acl_reset() : core::Index{};
    if (done->json && reset != done->index)
      return call.fail(400, "ACL bootstrap already done (reset index: " + to_string(done->index) + ")");
    bootstrap_with(call, secret, done->json ? reset : core::Index{});
  });
  return core::ok_status();
}

// A server with `acl.enabled` would write the record again at once.
void stop_enforcing_acls(const Call& call) {
  if (call.api().acl)
    return call.fail(409, "cannot turn ACLs off: server " + core::quoted(call.api().self.name) +
                              " has acl.enabled; first remove it from the configuration of all servers");
  call.change({.only_if = {}, .records = {}, .removed = {core::model::kAclEnforcedRecord}});
}

core::Status list_tokens(const Call& call) {
  TRY(const auto global, bool_parameter(call.request(), "global", false));
  if (!global) {
    read_acl_list(call, RecordKind::acl_token);
    return core::ok_status();
  }
  TRY(auto query, call.query(cs::ListRecords{RecordKind::acl_token}));
  query.filter = also_where(query.filter, "Global == true");
  call.read(std::move(query), "");
  return core::ok_status();
}

void get_token(const Call& call) {
  const bool own = !call.asker().free() && call.asker().identity->accessor == call.id();
  if (!own && !call.asker().free())
    return call.fail(permission_denied(call.asker(), "a management token, or the token that it reads"));
  find_acl_object(call, RecordKind::acl_token, call.id(), "ACL token not found", answer_with_secret);
}

void get_own_token(const Call& call) {
  const auto& asker = call.asker();
  if (!call.api().enforces_acl())
    return call.ok(token_of_all("acls-disabled", "ACLs disabled token"), core::Index{1});
  if (asker.token.empty()) return call.ok(token_of_all("anonymous", "Anonymous Token"), core::Index{1});
  if (asker.identity == nullptr || asker.identity->accessor.empty())
    return call.fail(404, "ACL token not found");
  find_acl_object(call, RecordKind::acl_token, asker.identity->accessor, "ACL token not found",
                  [](const Call& c, const QueryAnswer& found) { tell_secret(c, found, c.asker().token); });
}

core::Status set_token(const Call& call) {
  TRY(auto body, body_as<TokenBody>(call));
  AclToken token = body;
  if (!call.id().empty()) {
    if (token.accessor_id.empty()) token.accessor_id = call.id();
    if (token.accessor_id != call.id())
      return core::invalid("ACL token accessor does not match request path");
    where_it_is_kept(call, call.id(), [call, token] { change_token(call, token); });
    return core::ok_status();
  }
  if (token.global && call.passed_to_authority()) return core::ok_status();
  // Newer clients may choose the accessor id.
  if (token.accessor_id.empty()) token.accessor_id = net::secure::random_uuid();
  if (!body.secret_id.empty() && !core::is_uuid(body.secret_id))
    return core::invalid("token 0 invalid: the secret is not a UUID");
  make_fresh_token(call, std::move(token),
                   body.secret_id.empty() ? net::secure::random_uuid() : body.secret_id, ReadBack::yes);
  return core::ok_status();
}

void answer_with_new_token(const Call& call, AclToken token) {
  token.accessor_id = net::secure::random_uuid();
  make_fresh_token(call, std::move(token), net::secure::random_uuid(), ReadBack::no);
}

void delete_token(const Call& call) {
  where_it_is_kept(call, call.id(), [call] {
    const auto remove = [call] {
      call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_token, call.id()}}});
    };
    call.gateway().query({cs::GetRecord{RecordKind::acl_token, call.id()}},
                         [call, remove](const core::Result<QueryAnswer>& found) {
                           const auto token =
                               core::from_json<AclToken>(found.ok() && found->json ? *found->json : "");
                           token.ok() ? forget_token_secret(call, *token, remove) : remove();
                         });
  });
}

}  // namespace agent::http

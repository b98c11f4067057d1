// SPDX-License-Identifier: MPL-2.0
// /v1/acl/token/onetime: secrets that stand for a token once, for a short time. The state has the token's
// secret only sealed with the one-time secret, of which it has only the digest.
#include <chrono>
#include <string>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/base/text/base64.h"
#include "net/secure/at_rest.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::model::AclOneTime;
using core::model::RecordKind;
using core::server::QueryAnswer;

constexpr core::Duration kOneTimeLasts = std::chrono::minutes(10);
constexpr std::string_view kOneTimeContext = "one-time token";

struct ExchangeBody {
  std::string secret;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OneTimeSecretID", &ExchangeBody::secret);
  }
};

// The digest in the state does not lead to this key.
net::secure::Key opener(const std::string& one_time_secret) {
  return net::secure::derived(net::secure::public_key_of("one-time tokens"), one_time_secret);
}

std::string one_time_name(const std::string& secret) {
  return std::string(core::model::kOneTimePrefix) + net::secure::secret_digest(secret);
}

core::model::Record one_time_record(const std::string& secret, const AclOneTime& token) {
  return {.kind = RecordKind::acl_secret,
          .name = one_time_name(secret),
          .doc = {core::to_json(token)},
          .create_index = {},
          .modify_index = {}};
}

std::string shown_one_time(const std::string& secret, const AclOneTime& token, core::Index index) {
  core::json::Writer w;
  const auto member = [&w](const char* name, const auto& value) {
    w.key(name);
    core::encode(w, value);
  };
  w.begin_object();
  w.key("OneTimeToken");
  w.begin_object();
  member("OneTimeSecretID", secret);
  member("AccessorID", token.accessor_id);
  member("ExpiresAt", token.expires_at);
  member("CreateIndex", index);
  member("ModifyIndex", index);
  w.end_object();
  member("Index", index);
  w.end_object();
  return w.take();
}

// Answers with the token that the one-time secret stood for.
void tell_token(const Call& call, const std::string& accessor, const std::string& secret) {
  find_acl_object(call, RecordKind::acl_token, accessor, "ACL token not found",
                  [secret](const Call& c, const QueryAnswer& found) {
                    const auto token = with_member(*found.json, "SecretID", core::to_json(secret));
                    c.ok("{\"Token\":" + token + ",\"Index\":" + core::to_string(found.index) + "}",
                         found.index);
                  });
}

constexpr std::string_view kUnusableOneTimeToken =
    "Permission denied: the one-time token is unknown, has expired or was already used";

}  // namespace

void make_one_time_token(const Call& call) {
  const auto& asker = call.asker();
  if (asker.identity == nullptr || asker.identity->accessor.empty())
    return call.fail(permission_denied(call.asker(), describe(Right::token, "")));
  const auto secret = net::secure::random_uuid();
  const AclOneTime token{
      .accessor_id = asker.identity->accessor,
      .sealed = core::to_base64(net::secure::seal(opener(secret), kOneTimeContext, asker.token)),
      .expires_at = {call.api().streams.loop.wall() + kOneTimeLasts}};
  call.submit(
      core::server::ChangeRecords{
          {.only_if = {}, .records = {one_time_record(secret, token)}, .removed = {}}},
      [call, secret, token](const core::Result<core::server::Answer>& answer) {
        if (!answer.ok()) return call.fail(answer.error());
        call.ok(shown_one_time(secret, token, answer->index), answer->index);
      });
}

// The first caller gets the token: the record is removed before the token is returned.
core::Status exchange_one_time_token(const Call& call) {
  TRY(const auto body, body_as<ExchangeBody>(call));
  const core::model::RecordKey key{RecordKind::acl_secret, one_time_name(body.secret)};
  TRY(auto query, call.query(cs::GetRecord{key.kind, key.name}));
  call.gateway().query(std::move(query), [call, key,
                                          secret = body.secret](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    const auto token = found->json ? core::from_json<AclOneTime>(*found->json)
                                   : core::Result<AclOneTime>(core::Error{core::Errc::denied, ""});
    if (!token.ok() || token->expires_at.at < call.api().streams.loop.wall())
      return call.fail(403, kUnusableOneTimeToken);
    const auto own =
        net::secure::open(opener(secret), kOneTimeContext, core::from_base64(token->sealed).value_or(""));
    if (!own.ok()) return call.fail(403, kUnusableOneTimeToken);
    call.submit(
        core::server::ChangeRecords{{.only_if = {{key, found->index}}, .records = {}, .removed = {key}}},
        [call, accessor = token->accessor_id, own = *own](const core::Result<core::server::Answer>& removed) {
          if (removed.ok()) return tell_token(call, accessor, own);
          if (removed.error().code == core::Errc::conflict) return call.fail(403, kUnusableOneTimeToken);
          call.fail(removed.error());
        });
  });
  return core::ok_status();
}

}  // namespace agent::http

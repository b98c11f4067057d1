// SPDX-License-Identifier: MPL-2.0
#include "agent/http/access/token_secrets.h"

#include <format>

#include "core/model/access/auth_method.h"
#include "core/model/access/variable.h"

namespace agent::http {
namespace {

constexpr const char* kSecretItem = "SecretID";
constexpr std::size_t kExpiredRemovedAtOnce = 4;

// Paths sort by the time at which their tokens expire.
std::string path_prefix(core::WallTime expires) {
  return std::format("{}{:019}", core::model::kTokenSecrets, expires.set() ? expires.ns : INT64_MAX);
}

std::string secret_variable(const core::model::AclToken& token) {
  return path_prefix(token.expiration_time.at) + "-" + token.accessor_id;
}

core::server::DeleteVariable removal_of(const std::string& path) {
  return {{.variable = {"default", path}, .check_index = {}}};
}

// Each new token removes a few, so they cannot pile up.
void remove_expired_secrets(Gateway& gateway, core::WallTime now) {
  core::server::Query query{core::server::ListVariables{}};
  query.prefix = core::model::kTokenSecrets;
  query.per_page = kExpiredRemovedAtOnce;
  gateway.query(std::move(query), [&gateway, now](const core::Result<core::server::QueryAnswer>& answer) {
    if (!answer.ok() || !answer->json) return;
    const auto oldest = core::from_json<std::vector<core::model::VariableMeta>>(*answer->json);
    if (!oldest.ok()) return;
    for (const auto& variable : *oldest)
      if (variable.path < path_prefix(now))
        gateway.command(removal_of(variable.path), [](const core::Result<core::server::Answer>&) {});
  });
}

}  // namespace

void keep_token_secret(const Call& call, const core::model::AclToken& token, const std::string& secret,
                       std::function<void()> then) {
  core::server::SetVariable command;
  command.variable = {"default", secret_variable(token)};
  command.items = {{kSecretItem, secret}};
  call.submit(std::move(command), [call, now = token.create_time.at,
                                   then = std::move(then)](const core::Result<core::server::Answer>&) {
    remove_expired_secrets(call.gateway(), now);
    then();
  });
}

void read_token_secret(const Call& call, const core::model::AclToken& token,
                       std::function<void(const std::string&)> then) {
  call.gateway().query({core::server::GetVariable{secret_variable(token)}},
                       [call, then = std::move(then)](const core::Result<core::server::QueryAnswer>& found) {
                         if (!found.ok())
                           return call.fail(core::within("cannot read the token's secret", found.error()));
                         auto variable =
                             core::from_json<core::model::OpenVariable>(found->json ? *found->json : "{}");
                         then(variable.ok() ? variable->items[kSecretItem] : "");
                       });
}

// A failure is harmless: the secret then belongs to a token that no longer exists.
void forget_token_secret(const Call& call, const core::model::AclToken& token, std::function<void()> then) {
  call.submit(removal_of(secret_variable(token)),
              [then = std::move(then)](const core::Result<core::server::Answer>&) { then(); });
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/vault_secrets.h"

#include <utility>

#include "net/http/message.h"

namespace agent::client {
namespace {

using core::Errc;
using core::tmpl::Need;

// A missing secret may be created later.
constexpr core::Duration kMissingAgain = std::chrono::seconds(15);

// For secrets, the need's namespace contains the task: "<allocation>/<task>".
core::client::TaskId owner_of_need(const Need& need) {
  const auto slash = need.space.find('/');
  return {{need.space.substr(0, slash)}, slash == need.space.npos ? "" : need.space.substr(slash + 1)};
}

std::string written(const std::vector<std::string>& pairs) {
  core::json::Writer w;
  w.begin_object();
  for (const auto& pair : pairs) {
    w.key(pair.substr(0, pair.find('=')));
    w.string(std::string_view(pair).substr(pair.find('=') + 1));
  }
  w.end_object();
  return w.take();
}

}  // namespace

VaultSecrets::VaultSecrets(net::uv::Loop& loop, vault::Api* api, AskAs ask_as)
    : loop_(loop), api_(api), ask_as_(std::move(ask_as)) {}

void VaultSecrets::read(const Need& need, net::uv::Done<SourceAnswer> done) {
  if (const auto leased = leased_.find(need); leased != leased_.end())
    return renew(need, leased->second.lease, std::move(done));
  need.data.empty() ? locate(need, std::move(done)) : fetch(need, need.path, std::move(done));
}

void VaultSecrets::forget(const core::client::TaskId& task) {
  std::erase_if(leased_, [&](const auto& entry) { return owner_of_need(entry.first) == task; });
}

void VaultSecrets::ask(const Need& need, vault::Ask what, net::uv::Done<std::string> done) {
  auto as = ask_as_(owner_of_need(need));
  if (!as)
    return loop_.defer([done] {
      done(core::Error{Errc::unavailable, "the task has no token of Vault: it needs a vault block"});
    });
  what.token = std::move(as->token);
  what.ns = std::move(as->ns);
  api_->ask(std::move(what), std::move(done));
}

void VaultSecrets::renew(const Need& need, const core::tmpl::Lease& lease, net::uv::Done<SourceAnswer> done) {
  core::json::Writer w;
  w.begin_object();
  w.key("lease_id");
  w.string(lease.id);
  w.key("increment");
  w.int64(lease.seconds);
  w.end_object();
  ask(need, {.method = "PUT", .path = "sys/leases/renew", .token = {}, .body = w.take()},
      lifetime_.guard([this, need, done = std::move(done)](const core::Result<std::string>& answer) {
        if (!answer.ok() && answer.error().code == Errc::unavailable) return done(answer.error());
        if (!answer.ok()) leased_.erase(need);
        const auto known = leased_.find(need);
        if (known == leased_.end()) return read(need, done);
        done(SourceAnswer{.value = known->second.value, .index = 0, .again = known->second.again});
      }));
}

void VaultSecrets::locate(const Need& need, net::uv::Done<SourceAnswer> done) {
  ask(need, {.method = "GET", .path = "sys/internal/ui/mounts/" + net::http::percent_encode(need.path, true)},
      lifetime_.guard([this, need, done = std::move(done)](const core::Result<std::string>& answer) {
        if (!answer.ok() && answer.error().code == Errc::unavailable) return done(answer.error());
        // If the token may not read the engine's type, assume KV version 1, as consul-template does.
        const auto store = answer.ok() ? store_answer(*answer) : core::Result<SecretStore>(SecretStore{});
        if (!store.ok()) return done(store.error());
        fetch(need, stored_at(*store, need.path, need.source == Need::Source::secrets), done);
      }));
}

void VaultSecrets::fetch(const Need& need, const std::string& path, net::uv::Done<SourceAnswer> done) {
  const bool list = need.source == Need::Source::secrets;
  ask(need,
      {.method = need.data.empty() ? "GET" : "PUT",
       .path = net::http::percent_encode(path, true) + (list ? "?list=true" : ""),
       .token = {},
       .body = need.data.empty() ? "" : written(need.data)},
      lifetime_.guard([this, need, done = std::move(done)](const core::Result<std::string>& answer) {
        done(fetched(need, answer));
      }));
}

core::Result<SourceAnswer> VaultSecrets::fetched(const Need& need, const core::Result<std::string>& answer) {
  if (!answer.ok() && answer.error().code == Errc::not_found)
    return SourceAnswer{.value = {}, .index = 0, .again = kMissingAgain};
  if (!answer.ok()) return answer.error();
  if (need.source == Need::Source::secrets) {
    TRY(auto names, list_answer(*answer));
    return SourceAnswer{.value = std::move(names), .index = 0, .again = {}};
  }
  TRY(auto secret, secret_answer(*answer, loop_.wall()));
  SourceAnswer out{.value = secret.value, .index = 0, .again = secret.again};
  if (!secret.lease.id.empty() && secret.lease.renewable) leased_.insert_or_assign(need, std::move(secret));
  return out;
}

}  // namespace agent::client

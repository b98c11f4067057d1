// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/identities.h"

#include <utility>

#include "core/model/job/identity.h"
#include "core/server/rpc/rpc_rights.h"
#include "net/secure/keys.h"

namespace agent::server {
namespace {

// Verified workload identities that are cached. When there are more, the cache is cleared.
constexpr std::size_t kSignedMax = 4096;

std::string digest_of(std::string_view secret) {
  return secret.empty() ? std::string() : net::secure::secret_digest(secret);
}
bool is_of_task(std::string_view token) { return token.find('.') != token.npos; }

}  // namespace

Identities::Identities(net::uv::Loop& loop, ServerDriver& driver, Queries& queries, Secrets& secrets,
                       net::rpc::ClientPool& pool, RaftWire& wire)
    : loop_(loop),
      driver_(driver),
      queries_(queries),
      secrets_(secrets),
      proofs_(driver.self(), pool, wire,
              [this](const std::string& shown, net::uv::Done<core::acl::Report> done) {
                report(shown, std::move(done));
              }) {}

core::Result<core::acl::Report> Identities::report(const std::string& shown) {
  if (is_of_task(shown)) {
    TRY(const auto running, task_of(shown));
    return report(running);
  }
  TRY(auto found, core::acl::look_up(*driver_.view(), shown));
  if (found.expires.at.set() && found.expires.at <= loop_.wall())
    return core::Error{core::Errc::denied, "ACL token expired"};
  return found;
}

core::Result<core::acl::IdentityPtr> Identities::living(const core::acl::IdentityPtr& identity) const {
  if (identity->expires.at.set() && identity->expired(loop_.wall()))
    return core::Error{core::Errc::denied, "ACL token expired"};
  return identity;
}

// Null if it is not for this cluster. The result is valid until the next call.
Identities::Signed* Identities::verified(std::string_view token) {
  if (auto keys = driver_.view()->root_keys(); keys != signing_keys_) {
    signing_keys_ = std::move(keys);
    signed_.clear();
  }
  if (const auto known = signed_.find(token); known != signed_.end()) return &known->second;
  const auto claims = secrets_.claims(token);
  if (!claims.ok()) return nullptr;
  auto shown = core::from_json<core::server::TaskClaims>(*claims);
  if (!shown.ok() || shown->audience != core::model::kOwnAudience) return nullptr;
  if (signed_.size() >= kSignedMax) signed_.clear();
  return &signed_.emplace(token, Signed{std::move(*shown), nullptr, nullptr}).first->second;
}

core::Result<Identities::Running> Identities::task_of(std::string_view token) {
  auto* const shown = verified(token);
  const auto alloc = shown == nullptr ? nullptr : driver_.view()->alloc(shown->claims.alloc);
  if (!alloc || !alloc->job || alloc->client_terminal())
    return core::Error{core::Errc::denied,
                       "Permission denied: the workload identity is not valid for this cluster, or its "
                       "allocation has ended"};
  return Running{shown, core::model::workload_of(*alloc, shown->claims.task)};
}

core::acl::Report Identities::report(const Running& running) const {
  auto out = core::acl::look_up(*driver_.view(), running.task);
  out.name = "task " + running.token->claims.task + " of allocation " + running.token->claims.alloc.text;
  return out;
}

core::acl::IdentityPtr Identities::of_task(const core::model::Workload& task) {
  return known_.of_task(*driver_.view(), task);
}

core::Result<core::acl::IdentityPtr> Identities::find(std::string_view secret) {
  if (is_of_task(secret)) {
    TRY(const auto running, task_of(secret));
    auto& token = *running.token;
    if (auto rights = of_task(running.task); rights != token.rights) {
      token.rights = std::move(rights);
      token.identity = core::acl::identify(report(running));
    }
    return token.identity;
  }
  const auto& view = *driver_.view();
  if (const auto known = known_.find(view, secret)) return living(known);
  const auto digest = digest_of(secret);
  TRY(const auto found, report(digest));
  auto identity = core::acl::identify(found);
  known_.add(view, secret, digest, identity);
  return identity;
}

core::acl::IdentityPtr Identities::now(std::string_view secret) {
  if (core::acl::issuer_of(secret)) return nullptr;
  auto found = find(secret);
  return found.ok() ? std::move(*found) : nullptr;
}

void Identities::identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) {
  auto found = find(secret);
  if (found.ok() || !may_be_behind()) return done(std::move(found));
  queries_.confirm(lifetime_.guard([this, secret = std::string(secret), done = std::move(done)](
                                       const core::Result<core::server::QueryAnswer>& current) mutable {
    if (!current.ok()) return done(current.error());
    done(find(secret));
  }));
}

void Identities::report(const std::string& shown, net::uv::Done<core::acl::Report> done) {
  auto found = report(shown);
  if (found.ok() || !may_be_behind()) return done(std::move(found));
  queries_.confirm(lifetime_.guard(
      [this, shown, done = std::move(done)](const core::Result<core::server::QueryAnswer>& current) mutable {
        if (!current.ok()) return done(current.error());
        done(report(shown));
      }));
}

void Identities::report(const core::server::Query& asked, net::uv::Done<core::acl::Report> done) {
  const std::string shown(asked.id());
  const auto view = driver_.view();
  if (!core::acl::issuer_of(shown))
    return report(shown, [done = std::move(done)](core::Result<core::acl::Report> found) mutable {
      if (found.ok()) found->servers_prove = true;
      done(std::move(found));
    });
  if (!core::server::check_node(*view, asked.sender.node, asked.sender.secret_id).ok())
    return done(core::acl::proof_refused());
  proofs_.resolve(shown, [node = asked.sender.node,
                          done = std::move(done)](core::Result<core::acl::Report> found) mutable {
    if (found.ok() && (!found->proof || found->proof->node != node)) return done(core::acl::proof_refused());
    done(std::move(found));
  });
}

void Identities::identify_forwarded(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) {
  if (!core::acl::issuer_of(secret)) return identify(secret, std::move(done));
  proofs_.resolve(std::string(secret),
                  [done = std::move(done)](const core::Result<core::acl::Report>& found) mutable {
                    if (!found.ok()) return done(found.error());
                    done(core::acl::identify(*found));
                  });
}

std::shared_ptr<const std::string> Identities::prove(std::string_view secret, core::acl::ProofScope scope) {
  return proofs_.issue(is_of_task(secret) ? std::string(secret) : digest_of(secret), std::move(scope));
}

}  // namespace agent::server

// SPDX-License-Identifier: MPL-2.0
#include "agent/sign_in/sign_in.h"

#include <chrono>
#include <cstddef>
#include <utility>

#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::sign_in {
namespace {

using namespace std::chrono_literals;

// How long a key is trusted after its provider has withdrawn it.
constexpr core::Duration kProviderKept = 5min;
// Tokens that name an unknown key make us ask again, but no more often than this.
constexpr core::Duration kProviderAskedAgain = 10s;

constexpr unsigned kThreads = 2;

using Members = std::map<std::string, core::json::Raw>;

// The claims of the token, and what the provider says besides. The token is signed, so it says who this is.
core::Result<std::string> merged(const std::string& token_claims, const std::string& user_claims) {
  TRY(const auto document, core::json::parse(user_claims));
  if (const auto name = repeated_name(document.root()))
    return core::Error{core::Errc::denied,
                       "the provider's user info has the claim " + core::quoted(*name) + " twice"};
  TRY(auto claims, core::from_json<Members>(token_claims));
  TRY(auto more, core::from_json<Members>(user_claims));
  if (more["sub"] != claims["sub"])
    return core::Error{core::Errc::denied,
                       "the provider's user info has another subject (sub) than the ID token"};
  more.erase("iss");
  for (auto& [name, value] : more) claims.insert_or_assign(name, std::move(value));
  return core::to_json(claims);
}

}  // namespace

core::Status SignIn::find_provider(Task& task, const std::string& token) {
  if (task.provider && (!task.keys_may_be_old || has_signer(token, task.provider->keys)))
    return core::ok_status();
  TRY(task.provider, look_up(*task.method.config));
  return core::ok_status();
}

SignIn::Task SignIn::task_for(const Method& method) const {
  Task out{.method = method, .provider = nullptr, .now = loop_.wall()};
  const auto known = known_.find(method.name);
  if (known == known_.end() || known->second.hash != method.hash) return out;
  const auto age = loop_.now() - known->second.since;
  if (age < kProviderKept) out.provider = known->second.provider;
  out.keys_may_be_old = age > kProviderAskedAgain;
  return out;
}

void SignIn::run(const Method& method, Work work, net::uv::Done<std::string> done) {
  if (waiting_.size() >= core::limits::kSignInsWaitingMax)
    return done(core::Error{core::Errc::busy,
                            "too many logins are waiting for their identity providers; try again later"});
  waiting_.push_back({method, std::move(work), std::move(done)});
  run_next();
}

void SignIn::run_next() {
  if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "sign-in", .threads = kThreads});
  if (waiting_.empty() || worker_->pending() >= kThreads) return;
  auto next = std::move(waiting_.front());
  waiting_.pop_front();
  auto begun = task_for(next.method);
  const auto before = begun.provider;
  const auto submitted = worker_->submit(
      [task = std::move(begun), work = std::move(next.work)]() mutable -> core::Result<Task> {
        task.result = work(task);
        return std::move(task);
      },
      [this, done = std::move(next.done), before](core::Result<Task> finished) mutable {
        auto& task = *finished;
        if (task.provider && task.provider != before)
          known_[task.method.name] = {task.method.hash, task.provider, loop_.now()};
        run_next();
        done(std::move(task.result));
      });
  ASSERT(submitted.ok());  // at most one job for each thread
}

void SignIn::verify(const Method& method, std::string token, net::uv::Done<std::string> done) {
  run(
      method,
      [token = std::move(token)](Task& task) -> core::Result<std::string> {
        TRY(find_provider(task, token));
        auto demands = demands_of(*task.method.config);
        if (demands.issuers.empty() && !task.provider->issuer.empty())
          demands.issuers.push_back(task.provider->issuer);
        return verified_claims(token, task.provider->keys, demands, task.now);
      },
      std::move(done));
}

void SignIn::begin(const Method& method, std::string client_secret, OidcRequest request,
                   net::uv::Done<std::string> done) {
  run(
      method,
      [secret = std::move(client_secret),
       request = std::move(request)](Task& task) -> core::Result<std::string> {
        TRY(find_provider(task, ""));
        return login_url(*task.method.config, *task.provider, request, secret,
                         make_state(request, secret, task.now));
      },
      std::move(done));
}

void SignIn::complete(const Method& method, std::string client_secret, Return back,
                      net::uv::Done<std::string> done) {
  run(
      method,
      [secret = std::move(client_secret), back = std::move(back)](Task& task) -> core::Result<std::string> {
        const auto& config = *task.method.config;
        TRY(check_state(back.request, secret, back.state, task.now));
        TRY(find_provider(task, ""));
        TRY(const auto tokens, trade(config, *task.provider,
                                     {.code = back.code,
                                      .redirect_uri = back.request.redirect_uri,
                                      .client_secret = config.client_secret.empty() ? "" : secret,
                                      .verifier = config.pkce() ? verifier_of(secret, back.state) : ""}));
        TRY(find_provider(task, tokens.id_token));
        if (!back.issuer.empty() && back.issuer != task.provider->issuer)
          return core::Error{core::Errc::denied,
                             "the issuer (iss) in the callback is not the auth method's provider"};
        auto demands = demands_of(config);
        demands.issuers = {task.provider->issuer};
        demands.audiences.push_back({config.client_id});
        demands.id_token = true;
        demands.nonce = back.request.nonce;
        TRY(auto claims, verified_claims(tokens.id_token, task.provider->keys, demands, task.now));
        if (config.disable_user_info || task.provider->user_info_url.empty() || tokens.access_token.empty())
          return claims;
        TRY(const auto more, user_info(config, *task.provider, tokens.access_token));
        return merged(claims, more);
      },
      std::move(done));
}

}  // namespace agent::sign_in

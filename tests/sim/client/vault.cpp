// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/vault.h"

#include <format>

#include "core/base/fields.h"
#include "core/base/text/integer.h"

namespace sim::client {
namespace {

constexpr const char* kFirstVault = "https://vault-1";
constexpr const char* kSecondVault = "https://vault-2";

std::string member_of(const std::string& body, const char* name) {
  return std::string(core::json::parse(body)->root().find(name).value.string());
}

std::int64_t whole_seconds(core::Duration time) {
  return std::chrono::floor<std::chrono::seconds>(time).count();
}

std::string auth_body(const std::string& token, std::int64_t seconds) {
  return std::format(R"({{"auth":{{"client_token":"{}","lease_duration":{},"renewable":true}}}})", token,
                     seconds);
}

}  // namespace

std::string sign_identity(core::WallTime expires) { return std::to_string(expires.ns); }

bool identity_works(const std::string& jwt, core::WallTime now) {
  return core::parse_integer<std::int64_t>(jwt).value_or(0) > now.ns;
}

Vault::Vault(World& world)
    : timers_(world),
      token_ttl_(std::chrono::seconds(timers_.rng().between(16, 40))),
      token_max_(token_ttl_ + std::chrono::seconds(timers_.rng().between(0, 90))),
      lease_ttl_(std::chrono::seconds(timers_.rng().between(8, 60))),
      lease_max_(lease_ttl_ + std::chrono::seconds(timers_.rng().between(0, 60))),
      leases_renewable_(timers_.rng().chance(800)) {}

void Vault::seal(core::Duration length) {
  timers_.world().say("Vault is sealed for " + core::format_duration(length));
  sealed_until_ = std::max(sealed_until_, timers_.world().now() + length);
}

void Vault::elect(core::Duration length) {
  timers_.world().say("Vault elects another leader for " + core::format_duration(length));
  election_until_ = std::max(election_until_, timers_.world().now() + length);
  first_is_active_ = !first_is_active_;
}

void Vault::revoke_all() {
  timers_.world().say("all Vault tokens are revoked");
  for (auto& [text, token] : tokens_) token.confiscated = true;
}

const Vault::Lifetime* Vault::token(const std::string& text) const {
  const auto found = tokens_.find(text);
  return found == tokens_.end() ? nullptr : &found->second;
}

const Vault::Lifetime* Vault::lease(const std::string& password) const {
  const auto found = leases_.find(password);
  return found == leases_.end() ? nullptr : &found->second;
}

bool Vault::token_works(const std::string& text) const {
  const auto* found = token(text);
  return found != nullptr && !found->revoked && !found->confiscated && timers_.world().now() < found->expires;
}

bool Vault::lease_works(const std::string& password) const {
  const auto* found = lease(password);
  return found != nullptr && timers_.world().now() < found->expires && token_works(found->token);
}

void Vault::send(const core::vault::Request& request, const Done<std::string>& done) {
  send_to(std::format("{}/v1/{}", kFirstVault, request.path), 0, request, done);
}

void Vault::send_to(const std::string& url, unsigned redirects, const core::vault::Request& request,
                    const Done<std::string>& done) {
  timers_.soon([=, this] {
    auto response = answer(url, request);
    if (!core::vault::is_redirect(response.status))
      return done(core::vault::response_body(response.status, std::move(response.body)));
    const auto target = core::vault::redirect_target(url, response.location, redirects);
    target.ok() ? send_to(*target, redirects + 1, request, done) : done(target.error());
  });
}

Vault::Response Vault::answer(const std::string& url, const core::vault::Request& request) {
  const auto now = timers_.world().now();
  const auto& path = request.path;
  if (now < sealed_until_) return {503, R"({"errors":["Vault is sealed"]})"};
  if (const bool first = url.starts_with(kFirstVault); now < election_until_ || first != first_is_active_)
    return {307, "", std::format("{}/v1/{}", first ? kSecondVault : kFirstVault, path)};
  if (path.ends_with("/login")) return log_in(request.body);
  if (!token_works(request.token)) return {403, R"({"errors":["permission denied"]})"};
  auto& own = tokens_.at(request.token);
  if (path == "auth/token/renew-self") return {200, auth_body(request.token, extend(own, token_ttl_))};
  if (path == "auth/token/lookup-self")
    return {200, std::format(R"({{"data":{{"ttl":{},"creation_ttl":{},"renewable":true}}}})",
                             whole_seconds(own.expires - now), whole_seconds(token_ttl_))};
  if (path == "auth/token/revoke-self") {
    own.revoked = true;
    return Response{204};
  }
  if (path.starts_with("sys/internal/ui/mounts/"))
    return {200, R"({"data":{"path":"db/","type":"database"}})"};
  if (path == kCredentials) return read_credentials(request.token);
  if (path == "sys/leases/renew") return renew_lease(request.body);
  return {404, R"({"errors":[]})"};
}

std::int64_t Vault::extend(Lifetime& lifetime, core::Duration ttl) {
  const auto now = timers_.world().now();
  lifetime.expires = std::min(now + ttl, lifetime.max);
  return whole_seconds(lifetime.expires - now);
}

Vault::Response Vault::log_in(const std::string& body) {
  auto& world = timers_.world();
  if (!identity_works(member_of(body, "jwt"), world.wall()))
    return {400, R"({"errors":["token is expired"]})"};
  const auto text = std::format("token-{}", tokens_.size());
  auto& token = tokens_[text] = {{}, world.now() + token_max_};
  world.say("Vault issues " + text);
  return {200, auth_body(text, extend(token, token_ttl_))};
}

Vault::Response Vault::read_credentials(const std::string& token) {
  const auto password = std::format("password-{}", leases_.size());
  auto& lease = leases_[password] = {{}, timers_.world().now() + lease_max_, token};
  timers_.world().say("Vault issues " + password + " to " + token);
  return {200, std::format(
                   R"({{"lease_id":"{0}","lease_duration":{1},"renewable":{2},"data":{{"password":"{0}"}}}})",
                   password, extend(lease, lease_ttl_), leases_renewable_)};
}

Vault::Response Vault::renew_lease(const std::string& body) {
  const auto id = member_of(body, "lease_id");
  if (!lease_works(id) || !leases_renewable_) return {400, R"({"errors":["lease not found"]})"};
  return {200, std::format(R"({{"lease_id":"{}","lease_duration":{},"renewable":true}})", id,
                           extend(leases_.at(id), lease_ttl_))};
}

}  // namespace sim::client

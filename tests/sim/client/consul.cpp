// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/consul.h"

#include <utility>

namespace sim::client {
namespace {

core::Error no_consul() { return {core::Errc::unavailable, "connection refused"}; }

}  // namespace

void Consul::send(const core::client::services::CallConsul& request, const Done<std::string>& done) {
  timers_.soon([=, this] { done(answer(request)); });
}

core::Result<std::string> Consul::answer(const core::client::services::CallConsul& request) {
  const std::string kDeregister = "/v1/agent/service/deregister/";
  if (away()) return no_consul();
  if (request.target == "/v1/agent/services") return services_.empty() ? "{}" : core::to_json(services_);
  if (request.target == "/v1/agent/checks") return checks_.empty() ? "{}" : core::to_json(checks_);
  if (request.target.starts_with("/v1/agent/service/register")) return register_service(*request.put);
  const auto id = request.target.substr(kDeregister.size());
  if (!services_.contains(id)) return core::Error{core::Errc::not_found, "Unknown service ID"};
  deregister(id);
  return std::string();
}

core::Result<std::string> Consul::register_service(const std::string& body) {
  const auto document = core::json::parse(body);
  const auto text = [](core::json::Value object, const char* name) {
    return std::string(object.find(name).value.string());
  };
  const auto root = document->root();
  const auto id = text(root, "ID");
  if (text(root, "Name") == kRefusedService) {
    refusals_[id].push_back(timers_.world().wall());
    return core::Error{core::Errc::unavailable, "answered with 500: invalid tagged address"};
  }
  deregister(id);
  services_[id] = *core::from_json<core::client::services::InConsul>(body);
  services_[id].name = text(root, "Name");
  const auto checks = root.find("Checks");
  for (std::size_t i = 0; checks.present && i < checks.value.size(); ++i) {
    const auto name = text(checks.value.element(i), "Name");
    checks_[text(checks.value.element(i), "CheckID")] = {id, name,
                                                         name == kFailingCheck ? "critical" : "passing", ""};
  }
  return std::string();
}

void Consul::deregister(const std::string& id) {
  services_.erase(id);
  std::erase_if(checks_, [&](const auto& check) { return check.second.service == id; });
}

std::vector<core::WallTime> Consul::refusals(const std::string& id) const {
  const auto found = refusals_.find(id);
  return found == refusals_.end() ? std::vector<core::WallTime>{} : found->second;
}

void Consul::watch_key(std::uint64_t index, const Done<core::client::hooks::SourceData>& done) {
  timers_.soon([=, this] { away() || index != index_ ? done(read_key()) : watchers_.push_back(done); });
}

core::Result<core::client::hooks::SourceData> Consul::read_key() const {
  if (away()) return no_consul();
  return core::client::hooks::SourceData{core::tmpl::Value(key()), index_};
}

void Consul::wake_watchers() {
  for (const auto& done : std::exchange(watchers_, {})) done(read_key());
}

core::Result<std::string> Consul::issue_token(const std::string& holder) {
  if (away()) return no_consul();
  const auto secret = "consul-" + std::to_string(tokens_.size());
  timers_.world().say("Consul issues " + secret + " to " + holder);
  tokens_[secret] = {holder};
  return secret;
}

core::Status Consul::revoke_token(const std::string& secret) {
  if (away()) return no_consul();
  tokens_.at(secret).works = false;
  return core::ok_status();
}

void Consul::lose_tokens() {
  timers_.world().say("Consul loses its tokens");
  for (auto& [secret, token] : tokens_) token.works = false;
}

void Consul::change_key() {
  ++version_;
  ++index_;
  timers_.world().say("the key becomes " + key());
  wake_watchers();
}

// Its servers are restored too, so the index may come to a value that it has had before.
void Consul::restart(core::Duration length) {
  timers_.world().say("Consul is away for " + core::format_duration(length));
  away_until_ = std::max(away_until_, timers_.world().now() + length + 1ms);
  services_.clear();
  checks_.clear();
  index_ = 1;
  wake_watchers();
}

}  // namespace sim::client

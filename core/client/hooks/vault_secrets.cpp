// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/vault_secrets.h"

#include <algorithm>

#include "core/base/text/url.h"
#include "core/vault/secret.h"

namespace core::client::hooks {
namespace {

// A missing secret may be created later.
constexpr Duration kMissingSecretRefresh = 15s;
constexpr Duration kLeaseRenewalMin = 500ms;

bool is_listing(const tmpl::Need& need) { return need.source == tmpl::Need::Source::secrets; }

// A path may end in a query, such as "?version=2".
std::string path_of(const tmpl::Need& need) { return need.path.substr(0, need.path.find('?')); }

std::string query_of(const tmpl::Need& need) {
  if (is_listing(need)) return "?list=true";
  std::string out;
  for (const char c : need.path.substr(path_of(need).size()))
    out += c == '?' || c == '=' || c == '&' ? std::string(1, c) : percent_encode({&c, 1});
  return out;
}

// A need with data is a write, such as the request for a certificate.
vault::Request read_request(const tmpl::Need& need, const std::string& path) {
  vault::Request request{.path = percent_encode(path, true) + query_of(need)};
  if (need.data.empty()) return request;
  std::map<std::string, std::string> body;
  for (const auto& pair : need.data)
    if (!pair.empty()) body[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  request.method = vault::Request::Method::put;
  request.body = to_json(body);
  return request;
}

}  // namespace

void VaultSecrets::follow(const TaskId& id, const std::set<tmpl::Need>& needs) {
  auto& secrets = tasks_[id].secrets;
  std::erase_if(secrets, [&](const auto& secret) {
    if (needs.contains(secret.first)) return false;
    waits_.clear({id, secret.first});
    expiries_.erase({id, secret.first});
    return true;
  });
  for (const auto& need : needs) {
    if (!is_secret(need) || secrets.contains(need)) continue;
    secrets.emplace(need, need.data.empty() ? Secret{Locating{}} : Secret{Reading{path_of(need)}});
  }
  if (secrets.empty())
    tasks_.erase(id);
  else
    on_token(id);
}

void VaultSecrets::on_token(const TaskId& id) {
  const auto task = tasks_.find(id);
  const auto login = task == tasks_.end() ? std::nullopt : tokens_.login(id);
  if (!login) return;
  const bool is_new = std::exchange(task->second.token, login->token) != login->token;
  for (auto& [need, secret] : task->second.secrets) {
    const Key key{id, need};
    const bool leased = expiries_.find(key).has_value();
    if (is_new && leased) withdraw(key);
    // A call in flight has the old token, and so would the lease that it brings.
    const bool outdated = is_new && (!secret.value || waits_.in_call(key) || secret.retry.failures() > 0);
    if (outdated || !waits_.pending(key)) call(key);
  }
}

void VaultSecrets::add_known(const TaskId& id, tmpl::Known& known) const {
  if (const auto task = tasks_.find(id); task != tasks_.end())
    for (const auto& [need, secret] : task->second.secrets)
      if (secret.value) known.emplace(need, *secret.value);
}

bool VaultSecrets::awaited(const TaskId& id) const {
  const auto task = tasks_.find(id);
  return task != tasks_.end() && std::any_of(task->second.secrets.begin(), task->second.secrets.end(),
                                             [](const auto& secret) { return !secret.second.value; });
}

void VaultSecrets::set_fault(std::optional<Error> fault) {
  if (fault_ || fault)
    for (const auto& [id, task] : tasks_) context_.touch(id);
  fault_ = std::move(fault);
}

std::optional<FailedQuery> VaultSecrets::failure(const TaskId& id) const {
  if (const auto task = tasks_.find(id); task != tasks_.end())
    for (const auto& [need, secret] : task->second.secrets)
      if (const auto& error = secret.failure ? secret.failure : fault_) return FailedQuery{need, *error};
  return std::nullopt;
}

void VaultSecrets::call(const Key& key) {
  const auto login = tokens_.login(key.first);
  if (!login) return waits_.clear(key);
  auto& secret = at(key);
  auto request = std::visit(
      Overloaded{
          [&](const Locating&) {
            return vault::Request{.path =
                                      "sys/internal/ui/mounts/" + percent_encode(path_of(key.second), true)};
          },
          [&](const Reading& state) { return read_request(key.second, state.path); },
          [](const Renewing& state) { return vault::renew_request(state.lease_id, state.first_lease); },
      },
      secret.state);
  request.token = login->token;
  request.ns = login->ns;
  secret.sent = context_.now.at;
  waits_.call(key, CallVault{std::move(request)});
}

// The next call reads the secret instead of renewing its lease.
void VaultSecrets::read_again(const Key& key) {
  auto& state = at(key).state;
  if (const auto* renewing = std::get_if<Renewing>(&state)) state = Reading{std::string(renewing->path)};
}

void VaultSecrets::withdraw(const Key& key) {
  expiries_.erase(key);
  at(key).value.reset();
  read_again(key);
  context_.touch(key.first, RenderCause::urgent);
}

void VaultSecrets::wake() {
  for (const auto& key : expiries_.take_due(context_.now.at)) {
    const bool renewing = std::holds_alternative<Renewing>(at(key).state);
    withdraw(key);
    if (renewing) call(key);
  }
  for (const auto& key : waits_.take_due(context_.now.at)) call(key);
}

void VaultSecrets::on_reply(const Replied& reply) {
  const auto key = waits_.take_caller(reply.call);
  if (!key) return;
  const auto answer = reply.as<std::string>();
  if (!answer.ok() && answer.error().code == Errc::unavailable) return retry(*key, answer.error());
  const auto state = at(*key).state;
  std::visit(Overloaded{
                 [&](const Locating&) { on_located(*key, answer); },
                 [&](const Reading& reading) { on_read(*key, reading.path, answer); },
                 [&](const Renewing& renewing) { on_renewed(*key, renewing, answer); },
             },
             state);
}

// If the token may not read the engine's type, the path is taken as it is, as consul-template does.
void VaultSecrets::on_located(const Key& key, const Result<std::string>& answer) {
  const auto mount = answer.ok() ? vault::parse_mount(*answer) : Result<vault::Mount>(vault::Mount{});
  if (!mount.ok()) return retry(key, mount.error());
  at(key).state = Reading{vault::path_in(*mount, path_of(key.second), is_listing(key.second))};
  call(key);
}

void VaultSecrets::on_read(const Key& key, const std::string& path, const Result<std::string>& answer) {
  auto& secret = at(key);
  if (!answer.ok()) {
    // The refusal of a dead token may also have hidden the engine's type.
    if (key.second.data.empty()) secret.state = Locating{};
    // Vault has no empty folders: it answers 404 for them.
    if (answer.error().code == Errc::not_found)
      return set_value(key, is_listing(key.second) ? tmpl::texts({}) : tmpl::Value(), kMissingSecretRefresh);
    if (answer.error().code == Errc::denied) tokens_.verify(key.first);
    return retry(key, answer.error());
  }
  if (is_listing(key.second)) {
    auto names = vault::parse_list(*answer);
    return names.ok() ? set_value(key, std::move(*names), {}) : retry(key, names.error());
  }
  // A write may succeed with status 204, and must not be repeated for that.
  if (*answer == "null" && !key.second.data.empty())
    return set_value(key, tmpl::Value::nil(tmpl::type::kSecret), {});
  auto read = vault::parse_secret(*answer, context_.now.wall);
  if (!read.ok()) return retry(key, read.error());
  set_value(key, std::move(read->value), read->refresh);
  const Duration lease = std::chrono::seconds(read->lease.seconds);
  if (read->lease.id.empty() || lease <= Duration::zero()) return;
  expiries_.set(key, secret.sent + lease);
  if (read->lease.renewable) secret.state = Renewing{path, read->lease.id, lease};
}

void VaultSecrets::on_renewed(const Key& key, const Renewing& state, const Result<std::string>& answer) {
  auto& secret = at(key);
  const auto renewal =
      answer.ok() ? vault::parse_renewal(*answer) : Result<vault::LeaseRenewal>(answer.error());
  if (renewal.ok()) expiries_.set(key, secret.sent + renewal->lease);
  // Near its maximum lifetime a lease is renewed for less than was asked.
  if (!renewal.ok() || !renewal->renewable || renewal->lease <= state.first_lease / 2) {
    read_again(key);
    return call(key);
  }
  secret.retry.reset();
  if (std::exchange(secret.failure, std::nullopt)) context_.touch(key.first);
  waits_.until(key, secret.sent + std::max(renewal->lease / 2, kLeaseRenewalMin));
}

// `refresh`: when to call again; zero: as for secrets without a lease.
void VaultSecrets::set_value(const Key& key, tmpl::Value value, Duration refresh) {
  auto& secret = at(key);
  const bool replaces_lease = !secret.value || expiries_.find(key);
  if (!secret.value || !tmpl::same_answer(*secret.value, value))
    context_.touch(key.first, replaces_lease ? RenderCause::urgent : RenderCause::data);
  secret.value = std::move(value);
  secret.retry.reset();
  if (std::exchange(secret.failure, std::nullopt)) context_.touch(key.first);
  expiries_.erase(key);
  waits_.until(key, secret.sent + (refresh > Duration::zero() ? refresh : context_.settings.secret_refresh));
}

void VaultSecrets::retry(const Key& key, const Error& error) {
  auto& secret = at(key);
  waits_.until(key, context_.retry_at(secret.retry, expiries_.find(key)));
  if (!std::exchange(secret.failure, error)) context_.touch(key.first);
  if (secret.retry.failures() == 1) log_failed_query(context_.log, key.second, error);
}

}  // namespace core::client::hooks

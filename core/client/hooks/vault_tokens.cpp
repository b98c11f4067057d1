// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/vault_tokens.h"

#include <algorithm>

namespace core::client::hooks {
namespace {

using Method = vault::Request::Method;

constexpr const char* kVaultEvent = "Vault";
constexpr const char* kSavedToken = "vault_token";
constexpr Duration kTokenRenewalMin = 1s;

Result<vault::Grant> grant_in(const Result<std::string>& answer) {
  if (!answer.ok()) return answer.error();
  return vault::parse_grant(*answer);
}

}  // namespace

void VaultTokens::add(const TaskId& id, const model::Task& spec, bool released) {
  const auto access = model::vault_access(spec);
  if (!access.ok() || !*access) return;
  tasks_.emplace(id, Task{.access = **access, .released = released});
  if (context_.settings.vault) return enter(id, Loading{});
  enter(id, Failed{{Errc::unsupported, "Vault is not enabled on this node (vault.enabled)"}});
}

void VaultTokens::prestart(const TaskId& id, const model::Task& spec) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return add(id, spec, false);
  auto& task = found->second;
  task.released = false;
  const auto* valid = std::get_if<Valid>(&task.state);
  const bool failed = std::holds_alternative<Failed>(task.state) && context_.settings.vault;
  if (failed || (valid != nullptr && expired(valid->token))) enter(id, Signing{});
}

void VaultTokens::started(const TaskId& id, const model::Task& spec) {
  if (!tasks_.contains(id)) add(id, spec, true);
}

void VaultTokens::released(const TaskId& id) {
  if (const auto found = tasks_.find(id); found != tasks_.end()) found->second.released = true;
}

void VaultTokens::exited(const TaskId& id) {
  if (const auto found = tasks_.find(id); found != tasks_.end()) found->second.released = false;
}

void VaultTokens::stopped(const TaskId& id) {
  const auto gone = tasks_.extract(id);
  if (!gone) return;
  waits_.clear(id);
  const auto& task = gone.mapped();
  std::visit(Overloaded{
                 [&](const Verifying& state) { revoke(task, state.token); },
                 [&](const auto& state) {
                   if constexpr (requires { state.token.text; }) revoke(task, state.token.text);
                 },
             },
             task.state);
}

// If the request is lost, the token expires by itself.
void VaultTokens::revoke(const Task& task, const std::string& token) {
  context_.outbox.call(CallVault{{Method::post, "auth/token/revoke-self", token, "{}", task.access.ns}});
}

std::optional<VaultLogin> VaultTokens::login(const TaskId& id) const {
  const auto found = tasks_.find(id);
  const auto* valid = found == tasks_.end() ? nullptr : std::get_if<Valid>(&found->second.state);
  if (valid == nullptr || expired(valid->token)) return std::nullopt;
  ASSERT(!valid->token.text.empty());
  return VaultLogin{valid->token.text, found->second.access.ns};
}

std::optional<Readiness> VaultTokens::readiness(const TaskId& id) const {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return Env{};
  const auto& task = found->second;
  if (const auto* failed = std::get_if<Failed>(&task.state))
    return PrestartFailure{kVaultEvent, within("Vault: failed to derive vault token", failed->error), false};
  const auto valid = login(id);
  if (!valid) return std::nullopt;
  if (!task.access.env) return Env{};
  Env env{{"VAULT_TOKEN", valid->token}};
  const auto& ns = valid->ns.empty() ? context_.settings.vault->ns : valid->ns;
  if (!ns.empty()) env["VAULT_NAMESPACE"] = ns;
  return env;
}

// ---- calls ---------------------------------------------------------------------------------------

// Sets the state and makes its call.
void VaultTokens::enter(const TaskId& id, State state) {
  auto& task = tasks_.at(id);
  task.state = std::move(state);
  task.sent = context_.now.at;
  context_.touch(id);
  const auto call = [&](Request request) { waits_.call(id, std::move(request)); };
  std::visit(Overloaded{
                 [&](const Loading&) {
                   call(LoadState{id, kSavedToken});
                 },
                 [&](const Verifying& next) {
                   call_vault(id, {Method::get, "auth/token/lookup-self", next.token});
                 },
                 [&](const Signing&) {
                   call(SignIdentity{id, std::string(model::kVaultIdentity)});
                 },
                 [&](const LoggingIn& next) { log_in(id, next.jwt); },
                 [&](const Deriving&) { call(DeriveVaultToken{id}); },
                 [&](const Writing& next) {
                   call(WriteToken{id, "secrets/vault_token", next.token.text});
                 },
                 [&](const Notifying&) {
                   call(NotifyClient{change_inputs(id, task.access.change_mode, task.access.change_signal,
                                                   kVaultEvent, "Vault: new Vault token acquired")});
                 },
                 [&](const Saving& next) {
                   call(SaveState{id, kSavedToken, next.token.text});
                 },
                 [&](const Valid& next) { schedule_renewal(id, next.token); },
                 [&](const Failed&) { waits_.clear(id); },
             },
             task.state);
}

void VaultTokens::call_vault(const TaskId& id, vault::Request request) {
  auto& task = tasks_.at(id);
  task.sent = context_.now.at;
  request.ns = task.access.ns;
  waits_.call(id, CallVault{std::move(request)});
}

void VaultTokens::log_in(const TaskId& id, const std::string& jwt) {
  const auto& settings = *context_.settings.vault;
  const auto& own_role = tasks_.at(id).access.role;
  std::map<std::string, std::string> body{{"jwt", jwt}};
  if (const auto& role = own_role.empty() ? settings.default_role : own_role; !role.empty())
    body["role"] = role;
  // Vault refuses "//", and `nomad setup vault` prints the path with a slash at its end.
  const auto& path = settings.login_path;
  const auto begin = std::min(path.find_first_not_of('/'), path.size());
  call_vault(
      id, {Method::post, "auth/" + path.substr(begin, path.find_last_not_of('/') + 1 - begin) + "/login", "",
           to_json(body)});
}

// With allow_token_expiration nothing happens until the token has expired, and then only if a start needs
// one.
void VaultTokens::schedule_renewal(const TaskId& id, const Token& token) {
  auto& task = tasks_.at(id);
  task.retry.reset();
  context_.troubles.note(id, model::ConditionKind::vault_token, std::nullopt, context_.now.at);
  if (!token.expires) return waits_.clear(id);
  if (task.access.allow_token_expiration) return waits_.until(id, *token.expires);
  waits_.until(id, context_.now.at + std::max((*token.expires - context_.now.at) / 2, kTokenRenewalMin));
}

void VaultTokens::renew(const TaskId& id, const Token& token) {
  const auto& task = tasks_.at(id);
  if (task.access.allow_token_expiration) {
    if (!task.released) enter(id, Signing{});
    return;
  }
  if (!token.renewable) return enter(id, Signing{});
  call_vault(id, {Method::post, "auth/token/renew-self", token.text, "{}"});
}

void VaultTokens::verify(const TaskId& id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end() || waits_.in_call(id) || found->second.access.allow_token_expiration) return;
  const auto* valid = std::get_if<Valid>(&found->second.state);
  if (valid != nullptr && valid->token.renewable) renew(id, valid->token);
}

void VaultTokens::wake() {
  for (const auto& id : waits_.take_due(context_.now.at)) {
    auto state = tasks_.at(id).state;
    if (const auto* valid = std::get_if<Valid>(&state))
      renew(id, valid->token);
    else
      enter(id, std::move(state));
  }
}

// ---- replies -------------------------------------------------------------------------------------

void VaultTokens::on_reply(const Replied& reply) {
  const auto caller = waits_.take_caller(reply.call);
  if (!caller) return;
  const auto& id = *caller;
  const auto& result = reply.result;
  std::visit(Overloaded{
                 [&](const Loading&) {
                   const auto saved = reply.as<std::string>();
                   saved.ok() && !saved->empty() ? enter(id, Verifying{*saved}) : enter(id, Signing{});
                 },
                 [&](const Verifying& state) { on_verified(id, state, reply.as<std::string>()); },
                 [&](const Signing&) { on_signed(id, reply.as<SignedToken>()); },
                 [&](const LoggingIn&) { on_granted(id, grant_in(reply.as<std::string>())); },
                 [&](const Deriving&) { on_granted(id, reply.as<vault::Grant>()); },
                 [&](const Writing& state) {
                   result.ok() ? on_written(id, state.token)
                               : on_delivery_failed(id, state.token, result.error());
                 },
                 [&](const Notifying& state) { enter(id, Saving{state.token}); },
                 [&](const Saving& state) {
                   // A running task has the token already. Unless it is saved, the next agent only replaces
                   // it.
                   if (!result.ok() && !tasks_.at(id).released)
                     return on_delivery_failed(id, state.token, result.error());
                   enter(id, Valid{state.token});
                 },
                 [&](const Valid& state) { on_renewed(id, state.token, grant_in(reply.as<std::string>())); },
                 [](const Failed&) { UNREACHABLE(); },
             },
             State(tasks_.at(id).state));
}

void VaultTokens::on_verified(const TaskId& id, const Verifying& state, const Result<std::string>& answer) {
  const auto& task = tasks_.at(id);
  const auto found = answer.ok() ? vault::parse_lookup(*answer) : Result<vault::TokenLookup>(answer.error());
  if (!found.ok() && found.error().code == Errc::unavailable) return retry(id, state, found.error());
  if (!found.ok() && task.released && task.access.allow_token_expiration)
    return enter(id, Valid{{state.token, context_.now.at, {}, false}});
  if (!found.ok()) return enter(id, Signing{});
  Token token{state.token, {}, found->first_lease, found->renewable};
  if (found->first_lease > Duration::zero() || found->renewable) token.expires = task.sent + found->left;
  // The task's file is in memory, and does not outlive a reboot.
  task.released ? enter(id, Valid{std::move(token)}) : deliver(id, std::move(token));
}

void VaultTokens::on_signed(const TaskId& id, const Result<SignedToken>& identity) {
  if (!identity.ok()) return retry(id, Signing{}, identity.error());
  if (!identity->jwt.empty()) return enter(id, LoggingIn{identity->jwt});
  if (identity->refusal == "identity not found") return enter(id, Deriving{});
  retry(id, Signing{}, {Errc::unavailable, identity->refusal});
}

void VaultTokens::on_granted(const TaskId& id, const Result<vault::Grant>& grant) {
  if (!grant.ok()) return on_failure(id, grant.error());
  Token token{grant->token, {}, grant->lease, grant->renewable};
  if (grant->lease > Duration::zero()) token.expires = tasks_.at(id).sent + grant->lease;
  deliver(id, std::move(token));
}

void VaultTokens::deliver(const TaskId& id, Token token) {
  tasks_.at(id).access.disable_file ? on_written(id, std::move(token)) : enter(id, Writing{std::move(token)});
}

void VaultTokens::on_written(const TaskId& id, Token token) {
  tasks_.at(id).released ? enter(id, Notifying{std::move(token)}) : enter(id, Saving{std::move(token)});
}

void VaultTokens::on_delivery_failed(const TaskId& id, const Token& token, const Error& error) {
  revoke(tasks_.at(id), token.text);
  on_failure(id, error);
}

void VaultTokens::on_renewed(const TaskId& id, Token token, const Result<vault::Grant>& grant) {
  auto& task = tasks_.at(id);
  if (!grant.ok() && grant.error().code == Errc::unavailable) {
    note_trouble(id, grant.error());
    return waits_.until(id, context_.retry_at(task.retry, token.expires));
  }
  if (!grant.ok()) {
    LOG(context_.log, warn, "cannot renew a task's Vault token; requesting a new one", {"alloc_id", id.alloc},
        {"task", id.task}, {"error", grant.error()});
    return enter(id, Signing{});
  }
  token.expires = task.sent + grant->lease;
  token.longest_lease = std::max(token.longest_lease, grant->lease);
  // Near its maximum lifetime a token is renewed for ever shorter times. It is replaced while it is valid.
  token.renewable = grant->renewable && grant->lease >= token.longest_lease / 2;
  enter(id, Valid{std::move(token)});
}

// A refusal fails a start. A running task is left alone, and the login is repeated.
void VaultTokens::on_failure(const TaskId& id, const Error& error) {
  if (error.code != Errc::unavailable && !tasks_.at(id).released) return enter(id, Failed{error});
  retry(id, Signing{}, error);
}

void VaultTokens::note_trouble(const TaskId& id, const Error& error) {
  context_.troubles.note(
      id, model::ConditionKind::vault_token,
      model::Condition{.detail = "the task's Vault token cannot be renewed: " + error.detail},
      context_.now.at);
}

void VaultTokens::retry(const TaskId& id, State state, const Error& error) {
  note_trouble(id, error);
  auto& task = tasks_.at(id);
  task.state = std::move(state);
  waits_.until(id, context_.retry_at(task.retry));
  if (!task.released && task.retry.failures() == 3)
    context_.emit(id, kVaultEvent, "Waiting for a Vault token: " + error.detail);
  if (task.released && task.retry.failures() == 1 && std::holds_alternative<Signing>(task.state))
    context_.emit(id, kVaultEvent, "Vault: failed to renew vault token: " + error.detail);
}

}  // namespace core::client::hooks

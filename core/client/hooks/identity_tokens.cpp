// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/identity_tokens.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/base/text/plain_name.h"

namespace core::client::hooks {
namespace {

constexpr const char* kIdentityEvent = "Identity";
// A follower may not know a new allocation yet, so a refusal is final only after this many attempts.
constexpr unsigned kRefusalsMax = 8;
constexpr Duration kIdentityRenewalMin = 10s;

std::string renewal_file(const std::string& identity) { return "identity_" + plain_name(identity, ""); }

}  // namespace

void IdentityTokens::prestart(const TaskId& task, const model::Task& spec) {
  forget(task);
  for (const auto& identity : model::identities_of(spec))
    if (identity.is_delivered()) add(task, identity, Signing{});
}

void IdentityTokens::started(const TaskId& task, const model::Task& spec) {
  if (tasks_.contains(task)) return;
  for (const auto& identity : model::identities_of(spec))
    if (identity.is_delivered() && identity.ttl > Duration::zero()) add(task, identity, Loading{});
  released(task);
}

void IdentityTokens::add(const TaskId& task, const model::WorkloadIdentity& spec, State state) {
  tasks_[task].identities.insert_or_assign(spec.name, Identity{.spec = spec, .state = state});
  enter({task, spec.name}, std::move(state));
}

void IdentityTokens::released(const TaskId& task) {
  if (const auto found = tasks_.find(task); found != tasks_.end()) found->second.released = true;
}

void IdentityTokens::forget(const TaskId& task) {
  if (const auto gone = tasks_.extract(task))
    for (const auto& [name, identity] : gone.mapped().identities) waits_.clear({task, name});
}

std::optional<Readiness> IdentityTokens::readiness(const TaskId& task) const {
  Env env;
  const auto found = tasks_.find(task);
  if (found == tasks_.end()) return env;
  for (const auto& [name, identity] : found->second.identities) {
    if (const auto* failed = std::get_if<Failed>(&identity.state))
      return PrestartFailure{kIdentityEvent,
                             within("Cannot get workload identity " + quoted(name), failed->error), true};
    const auto* valid = std::get_if<Valid>(&identity.state);
    if (valid == nullptr) return std::nullopt;
    ASSERT(!valid->jwt.empty());
    if (identity.spec.env) env[identity.spec.variable()] = valid->jwt;
  }
  return env;
}

// Sets the state and makes its call.
void IdentityTokens::enter(const Key& key, State state) {
  auto& identity = at(key);
  const auto& spec = identity.spec;
  const auto& task = key.first;
  identity.state = std::move(state);
  context_.touch(task);
  const auto call = [&](Request request) { waits_.call(key, std::move(request)); };
  std::visit(Overloaded{
                 [&](const Loading&) {
                   call(LoadState{task, renewal_file(spec.name)});
                 },
                 [&](const Signing&) {
                   call(SignIdentity{task, spec.name});
                 },
                 [&](const Writing& writing) {
                   call(WriteToken{task, spec.path(), writing.token.jwt});
                 },
                 [&](const Notifying&) {
                   call(NotifyClient{change_inputs(task, spec.change_mode, spec.change_signal, kIdentityEvent,
                                                   "Identity[" + spec.name + "]: new token acquired")});
                 },
                 [&](const Saving& saving) {
                   call(SaveState{task, renewal_file(spec.name), std::to_string(saving.renew_at.ns)});
                 },
                 [&](const Valid&) { identity.retry.reset(); },
                 [](const Failed&) {},
             },
             identity.state);
}

void IdentityTokens::on_reply(const Replied& reply) {
  const auto key = waits_.take_caller(reply.call);
  if (!key) return;
  std::visit(Overloaded{
                 [&](const Loading&) {
                   const auto text = reply.as<std::string>();
                   const auto saved = text.ok() ? parse_integer<std::int64_t>(*text) : std::nullopt;
                   become_valid(*key, "", {saved.value_or(context_.now.wall.ns)});
                 },
                 [&](const Signing& signing) { on_signed(*key, signing, reply.as<SignedToken>()); },
                 [&](const Writing& writing) {
                   if (reply.result.ok()) return on_written(*key, writing.token);
                   if (!tasks_.at(key->first).released) return enter(*key, Failed{reply.result.error()});
                   retry(*key, {}, reply.result.error().detail);
                 },
                 [&](const Notifying& notifying) { on_delivered(*key, notifying.token); },
                 // Without the record the next agent only renews earlier.
                 [&](const Saving& saving) { become_valid(*key, saving.jwt, saving.renew_at); },
                 [](const auto&) { UNREACHABLE(); },
             },
             State(at(*key).state));
}

void IdentityTokens::on_signed(const Key& key, Signing state, const Result<SignedToken>& token) {
  if (!token.ok()) return retry(key, state, token.error().detail);
  if (!token->jwt.empty()) return at(key).spec.file ? enter(key, Writing{*token}) : on_written(key, *token);
  if (++state.refusals >= kRefusalsMax && !tasks_.at(key.first).released)
    return enter(key, Failed{{Errc::denied, token->refusal}});
  retry(key, state, token->refusal);
}

void IdentityTokens::on_written(const Key& key, const SignedToken& token) {
  const auto& mode = at(key).spec.change_mode;
  const bool notifies = tasks_.at(key.first).released &&
                        (mode == model::ChangeMode::restart || mode == model::ChangeMode::signal);
  notifies ? enter(key, Notifying{token}) : on_delivered(key, token);
}

void IdentityTokens::on_delivered(const Key& key, const SignedToken& token) {
  if (at(key).spec.ttl <= Duration::zero()) return enter(key, Valid{token.jwt});
  // The servers' clock may differ from this one.
  const auto left = std::clamp(token.expires - context_.now.wall, Duration::zero(), at(key).spec.ttl);
  const auto delay = std::max(left / 2 + context_.rng.jitter(left / 10), kIdentityRenewalMin);
  enter(key, Saving{token.jwt, context_.now.wall + delay});
}

void IdentityTokens::become_valid(const Key& key, std::string jwt, WallTime renew_at) {
  enter(key, Valid{std::move(jwt)});
  const auto longest = std::max(at(key).spec.ttl, kIdentityRenewalMin);
  waits_.until(key, context_.now.at + std::clamp(renew_at - context_.now.wall, Duration::zero(), longest));
}

void IdentityTokens::retry(const Key& key, Signing state, const std::string& why) {
  auto& identity = at(key);
  identity.state = state;
  waits_.until(key, context_.retry_at(identity.retry));
  if (identity.retry.failures() != 3) return;
  if (tasks_.at(key.first).released)
    LOG(context_.log, warn, "cannot renew a workload identity; retrying", {"alloc_id", key.first.alloc},
        {"task", key.first.task}, {"identity", key.second}, {"error", why});
  else
    context_.emit(key.first, kIdentityEvent, "Waiting for a server to sign the workload identity: " + why);
}

void IdentityTokens::wake() {
  for (const auto& key : waits_.take_due(context_.now.at)) {
    const auto* retried = std::get_if<Signing>(&at(key).state);
    enter(key, retried != nullptr ? *retried : Signing{});
  }
}

}  // namespace core::client::hooks

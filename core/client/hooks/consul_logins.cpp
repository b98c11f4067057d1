// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/consul_logins.h"

#include <algorithm>

#include "core/model/job/connect/consul_identity.h"

namespace core::client::hooks {
namespace {

constexpr const char* kConsulEvent = "Consul";

}  // namespace

bool wants_consul_token(const model::Allocation& alloc, const model::Task& task) {
  const auto* group = group_of(alloc);
  return task.consul.given() || (group != nullptr && model::has_consul_block(*group)) ||
         std::ranges::any_of(model::identities_of(task),
                             [](const auto& identity) { return identity.name == model::kConsulIdentity; });
}

// Asks at each start, because Consul may have lost the token of the previous one.
void ConsulLogins::prestart(const TaskId& task, const model::Allocation& alloc, const model::Task& spec) {
  if (!context_.settings.consul_logins || !wants_consul_token(alloc, spec)) return;
  auto& login = tasks_[task];
  login.state = State::logging_in;
  login.delivered = true;
  login.failure.reset();
  for (const char* name : {"CONSUL_TOKEN", "CONSUL_HTTP_TOKEN"})
    if (!spec.env.contains(name)) login.variables.insert(name);
  waits_.call(task, LogInToConsul{task});
}

std::optional<Readiness> ConsulLogins::readiness(const TaskId& task) const {
  const auto found = tasks_.find(task);
  if (found == tasks_.end() || !found->second.delivered) return Env{};
  const auto& login = found->second;
  if (login.state != State::known) return std::nullopt;
  if (login.failure) return PrestartFailure{kConsulEvent, *login.failure, true};
  Env env;
  if (!login.token->empty())
    for (const auto& name : login.variables) env[name] = *login.token;
  return env;
}

std::optional<bool> ConsulLogins::has_token(const TaskId& task) {
  if (!context_.settings.consul_logins) return false;
  const auto [found, added] = tasks_.try_emplace(task);
  if (added) waits_.call(task, LogInToConsul{task});
  const auto& token = found->second.token;
  return token ? std::optional(!token->empty()) : std::nullopt;
}

void ConsulLogins::stopped(const TaskId& task) {
  waits_.clear(task);
  tasks_.erase(task);
}

void ConsulLogins::wake() {
  for (const auto& task : waits_.take_due(context_.now.at)) waits_.call(task, LogInToConsul{task});
}

void ConsulLogins::on_reply(const Replied& reply) {
  const auto task = waits_.take_caller(reply.call);
  if (!task) return;
  auto& login = tasks_.at(*task);
  if (login.state == State::logging_in) return on_login(*task, login, reply.as<std::string>());
  if (!reply.result.ok()) login.failure = within("cannot write the Consul token", reply.result.error());
  login.state = State::known;
  context_.touch(*task);
}

void ConsulLogins::on_login(const TaskId& task, Login& login, Result<std::string> token) {
  if (!token.ok()) {
    waits_.until(task, context_.retry_at(login.retry));
    if (login.retry.failures() == 1) context_.emit(task, kConsulEvent, "Waiting: " + token.error().detail);
    return;
  }
  login.retry.reset();
  login.token = std::move(*token);
  login.state = login.delivered && !login.token->empty() ? State::writing : State::known;
  if (login.state == State::writing)
    waits_.call(task, WriteToken{task, "secrets/consul_token", *login.token});
  context_.touch(task);
}

}  // namespace core::client::hooks

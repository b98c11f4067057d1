// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/task_hooks.h"

#include <algorithm>

#include "core/client/hooks/secret_blocks.h"

namespace core::client::hooks {

bool has_hooks(const model::Task& task, Stage stage) {
  if (stage == Stage::secrets) return !task.secrets.empty();
  if (stage == Stage::tokens && !task.attachments.empty()) return true;
  const auto identities = model::identities_of(task);
  const auto access = model::vault_access(task);
  return (stage == Stage::templates && !task.templates.empty()) || (access.ok() && *access) ||
         std::any_of(identities.begin(), identities.end(),
                     [](const auto& one) { return one.is_delivered(); });
}

TaskHooks::TaskHooks(Settings settings, ConditionOf condition, Rng rng, Logger logger)
    : context_{std::move(settings), rng, std::move(logger)},
      attachments_(context_),
      deliveries_(context_),
      identities_(context_),
      vault_(context_),
      secrets_(context_, vault_),
      consul_(context_),
      sources_(context_, consul_),
      turns_(context_, std::move(condition)),
      templates_(context_, sources_, secrets_, turns_) {}

// Deadlines are looked at in every step, so that no start is released with a lease that has just expired.
Output TaskHooks::step(const Input& input, Now now) {
  ASSERT(now.at >= context_.now.at);
  context_.now = now;
  std::visit([this](const auto& in) { on(in); }, input);
  attachments_.wake();
  deliveries_.wake();
  identities_.wake();
  vault_.wake();
  secrets_.wake();
  consul_.wake();
  sources_.wake();
  templates_.wake();
  turns_.wake();
  Output out;
  while (!context_.touched.empty()) settle(TaskId(context_.touched.begin()->first), out);
  context_.troubles.take_due(now.at, context_.to_client);
  out.calls = context_.outbox.take();
  out.to_client = std::exchange(context_.to_client, {});
  if (context_.settings.rehearsal) return without_effects(std::move(out));
  return out;
}

// Answers the calls that would touch the running task or its files.
Output TaskHooks::without_effects(Output out) {
  out.to_client.clear();
  std::vector<Replied> replies;
  for (auto& call : std::exchange(out.calls.started, {})) {
    const auto& request = call.request;
    if (auto* render = std::get_if<RenderTemplates>(&call.request)) render->writes = false;
    if (std::holds_alternative<LoadState>(request))
      replies.push_back({call.id, Response(std::string())});
    else if (std::holds_alternative<WriteToken>(request) || std::holds_alternative<SaveState>(request) ||
             std::holds_alternative<NotifyClient>(request))
      replies.push_back({call.id, Response()});
    else
      out.calls.started.push_back(std::move(call));
  }
  for (const auto& reply : replies) {
    auto more = step(reply, context_.now);
    std::ranges::move(more.calls.started, std::back_inserter(out.calls.started));
    std::ranges::move(more.calls.cancelled, std::back_inserter(out.calls.cancelled));
    std::ranges::move(more.done, std::back_inserter(out.done));
  }
  return out;
}

std::optional<Instant> TaskHooks::next_deadline() const {
  auto next = earlier(attachments_.next_deadline(), deliveries_.next_deadline());
  for (const auto deadline : {identities_.next_deadline(), vault_.next_deadline(), secrets_.next_deadline(),
                              consul_.next_deadline(), sources_.next_deadline(), templates_.next_deadline(),
                              turns_.next_deadline(), context_.troubles.due_at()})
    next = earlier(next, deadline);
  return next;
}

bool TaskHooks::empty() const {
  return starting_.empty() && secret_values_.empty() && attachments_.empty() && deliveries_.empty() &&
         identities_.empty() && vault_.empty() && secrets_.empty() && consul_.empty() && sources_.empty() &&
         templates_.empty() && turns_.empty();
}

void TaskHooks::on(const Prestart& in) {
  const auto* spec = task_of(*in.alloc, in.task.task);
  ASSERT(spec != nullptr);
  starting_.insert_or_assign(in.task, in.stage);
  if (in.stage == Stage::tokens) {
    attachments_.prestart(in, *spec);
    identities_.prestart(in.task, *spec);
    vault_.prestart(in.task, *spec);
    consul_.prestart(in.task, *in.alloc, *spec);
  } else if (in.stage == Stage::templates) {
    templates_.prestart(in, *spec);
  } else if (!secret_values_.contains(in.task)) {
    const auto alloc = with_secrets_as_templates(*in.alloc, in.task.task);
    templates_.forget(in.task);
    templates_.prestart({in.task, in.run, alloc, in.stage}, *task_of(*alloc, in.task.task));
  }
  context_.touch(in.task);
}

void TaskHooks::on(const PrestartCancelled& in) {
  const auto stage = starting_.extract(in.task);
  if (stage)
    is_reading_secrets(in.task, stage.mapped()) ? templates_.forget(in.task) : templates_.exited(in.task);
}

void TaskHooks::on(const TaskTransition& in) {
  switch (in.kind) {
    case TaskTransition::Kind::started:
      if (const auto* spec = task_of(*in.alloc, in.task.task)) {
        context_.troubles.started(in.task, in.conditions, context_.now.at);
        deliveries_.started(in.task, in.alloc);
        identities_.started(in.task, *spec);
        vault_.started(in.task, *spec);
        templates_.started(in, *spec);
      }
      return;
    case TaskTransition::Kind::exited:
      context_.troubles.exited(in.task);
      deliveries_.forget(in.task);
      identities_.forget(in.task);
      vault_.exited(in.task);
      templates_.exited(in.task);
      return;
    case TaskTransition::Kind::stopped:
      context_.troubles.exited(in.task);
      starting_.erase(in.task);
      secret_values_.erase(in.task);
      attachments_.forget(in.task);
      deliveries_.forget(in.task);
      identities_.forget(in.task);
      templates_.forget(in.task);
      vault_.stopped(in.task);
      consul_.stopped(in.task);
      return;
  }
}

void TaskHooks::on(const Replied& in) {
  attachments_.on_reply(in);
  deliveries_.on_reply(in);
  identities_.on_reply(in);
  vault_.on_reply(in);
  secrets_.on_reply(in);
  consul_.on_reply(in);
  sources_.on_reply(in);
  templates_.on_reply(in);
  turns_.on_reply(in);
}

// Passes a new token on to the secrets and changed data on to the templates, before it looks at the start.
void TaskHooks::settle(const TaskId& task, Output& out) {
  secrets_.on_token(task);
  sources_.on_login(task);
  templates_.request_render(task, context_.touched.extract(task).mapped());
  templates_.note_troubles(task);
  const auto starting = starting_.find(task);
  auto result = starting == starting_.end() ? std::nullopt : readiness(task, starting->second);
  if (!result) return;
  if (starting->second == Stage::templates && std::holds_alternative<Env>(*result)) {
    identities_.released(task);
    vault_.released(task);
    templates_.released(task);
  }
  if (is_reading_secrets(task, starting->second)) {
    if (std::holds_alternative<Env>(*result))
      secret_values_[task] = std::get<Env>(*templates_.readiness(task));
    templates_.forget(task);
  }
  starting_.erase(starting);
  out.done.push_back({task, std::move(*result)});
}

// The last stage hands out the tokens again: they may have been replaced while artifacts were fetched.
std::optional<Readiness> TaskHooks::readiness(const TaskId& task, Stage stage) const {
  std::vector parts{attachments_.readiness(task), identities_.readiness(task), vault_.readiness(task),
                    consul_.readiness(task)};
  if (const auto read = secret_values_.find(task); read != secret_values_.end())
    parts.emplace_back(read->second);
  if (stage == Stage::templates || is_reading_secrets(task, stage))
    parts.push_back(templates_.readiness(task));
  for (const auto& part : parts)
    if (part && std::holds_alternative<PrestartFailure>(*part)) return part;
  Env env;
  for (const auto& part : parts) {
    if (!part) return std::nullopt;
    for (const auto& [name, value] : std::get<Env>(*part)) env[name] = value;
  }
  return env;
}

}  // namespace core::client::hooks

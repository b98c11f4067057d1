// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/attachments.h"

#include "core/client/env/env.h"

namespace core::client::hooks {

Result<Env> attached_variables(const model::Task& task, const model::AttachmentContents& contents) {
  Env env;
  for (const auto& use : task.attachments) {
    const auto found = contents.find(use.name);
    if (found == contents.end() || found->second.empty())
      return Error{Errc::not_found, "attachment " + quoted(use.name) + " is missing"};
    if (!use.destination.empty()) continue;
    const auto& value = found->second.front();
    if (value.folder || value.data.find('\0') != std::string::npos)
      return invalid("attachment " + quoted(use.name) + " is no text, so it cannot be a variable");
    env[use.env.empty() ? std::string(kSecretPrefix) + use.name + ".value" : use.env] = value.data;
  }
  return env;
}

// A prefetch gets none: the servers give out only those of the version that runs.
void Attachments::prestart(const Prestart& in, const model::Task& spec) {
  forget(in.task);
  if (spec.attachments.empty() || context_.settings.rehearsal) return;
  tasks_.emplace(in.task, Entry{.alloc = in.alloc, .state = Recalling{}});
  waits_.call(in.task, PlaceAttachments{in.task, in.alloc, std::nullopt});
}

std::optional<Readiness> Attachments::readiness(const TaskId& task) const {
  const auto found = tasks_.find(task);
  if (found == tasks_.end()) return Env{};
  const auto* result = std::get_if<Readiness>(&found->second.state);
  return result != nullptr ? std::optional(*result) : std::nullopt;
}

void Attachments::forget(const TaskId& task) {
  tasks_.erase(task);
  waits_.clear(task);
}

void Attachments::on_reply(const Replied& reply) {
  const auto task = waits_.take_caller(reply.call);
  if (!task) return;
  auto& entry = tasks_.at(*task);
  if (std::holds_alternative<Fetching>(entry.state))
    return on_fetched(*task, entry, reply.as<model::AttachmentContents>());
  if (std::holds_alternative<Recalling>(entry.state) && !reply.result.ok()) return fetch(*task, entry);
  finish(*task, entry, reply.as<Env>());
}

void Attachments::fetch(const TaskId& task, Entry& entry) {
  entry.state = Fetching{};
  waits_.call(task, FetchAttachments{task});
}

// The servers answer from their newest state, so a refusal is final.
void Attachments::on_fetched(const TaskId& task, Entry& entry, Result<model::AttachmentContents> contents) {
  if (contents.ok()) {
    entry.state = Placing{};
    return waits_.call(task, PlaceAttachments{task, entry.alloc, std::move(*contents)});
  }
  const auto& error = contents.error();
  if (error.code == Errc::not_found || error.code == Errc::denied || error.code == Errc::corrupt)
    return finish(task, entry, error);
  waits_.until(task, context_.retry_at(entry.retry));
  if (entry.retry.failures() == 3)
    context_.emit(task, kAttachmentEvent,
                  "Waiting for a server to send the task's attachments: " + error.detail);
}

void Attachments::finish(const TaskId& task, Entry& entry, const Result<Env>& env) {
  entry.state = env.ok()
                    ? Readiness(*env)
                    : Readiness(PrestartFailure{
                          kAttachmentEvent, within("Cannot get the task's attachments", env.error()), true});
  context_.touch(task);
}

void Attachments::wake() {
  for (const auto& task : waits_.take_due(context_.now.at)) fetch(task, tasks_.at(task));
}

}  // namespace core::client::hooks

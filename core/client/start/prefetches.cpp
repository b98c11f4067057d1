// SPDX-License-Identifier: MPL-2.0
#include "core/client/start/prefetches.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/utf8.h"
#include "core/model/job/containers.h"
#include "core/model/network/checked_ports.h"

namespace core::client {
namespace {

// A start waits for a missing secret without end, but a deployment must come to a verdict.
constexpr Duration kValuesTimeout = 20s;
// The deployment may have failed elsewhere, so that the old allocation stays.
constexpr Duration kImagesHeldFor = 30min;

// Whether the text names a variable that a token, a secret or a template may set.
bool names_late_value(std::string_view text) {
  for (auto at = text.find("${"); at != text.npos; at = text.find("${", at + 2)) {
    const auto name = text.substr(at + 2);
    const bool early = name.starts_with("attr.") || name.starts_with("node.") || name.starts_with("meta.") ||
                       (name.starts_with("NOMAD_") && !name.starts_with("NOMAD_TOKEN"));
    if (!early) return true;
  }
  return false;
}

bool image_names_late_value(const model::Task& task) {
  return model::is_container_driver(task.driver) && std::ranges::any_of(task.config, [](const auto& option) {
           return (option.first == "image" || option.first == "auth") && names_late_value(option.second.text);
         });
}

// The servers sign identities and give variables for the running version of the task. Only if that has the
// same rights does a failure say something about the new version.
bool has_same_rights(const model::Task& before, const model::Task& task) {
  return before.vault == task.vault && before.identity == task.identity &&
         before.identities == task.identities && before.consul == task.consul;
}

// Leaves the templates that set variables. A source file is the old version's, unless the artifacts are the
// same.
void keep_env_templates(const model::Task* before, model::Task& task) {
  std::erase_if(task.templates, [&](const model::Template& file) {
    return !file.env || (!file.source.empty() && (before == nullptr || before->artifacts != task.artifacts));
  });
}

}  // namespace

Prefetches::Output Prefetches::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  for (const auto& id : deadlines_.take_due(now_)) {
    auto& run = runs_.at(id);
    if (run.left.empty()) {
      drop(run.images);
      continue;
    }
    const auto text = "the secrets or template variables for the downloads of task " +
                      quoted(run.left.front().request.task) + " were not available within " +
                      format_duration(kValuesTimeout);
    on_outcome(run, {Error{Errc::timeout, text}, true});
  }
  return std::exchange(out_, {});
}

CallId Prefetches::call(Request request) {
  out_.started.push_back({++last_call_, std::move(request)});
  return last_call_;
}

void Prefetches::on(const Prefetch& in) {
  auto& run = runs_[in.alloc->id];
  run.order = in;
  run.reading = call(ReadJob{in.alloc->job_key()});
}

void Prefetches::on(const ReleaseAlloc& in) {
  if (auto run = runs_.extract(in.alloc)) drop_all(run.mapped());
  deadlines_.erase(in.alloc);
}

void Prefetches::on(const Replied& in) {
  for (auto& [id, run] : runs_) {
    if (run.reading == in.call) return on_job(run, in.as<model::JobPtr>());
    if (run.rehearsing == in.call) return on_outcome(run, in.as<Outcome>().value());
  }
}

void Prefetches::on_job(Run& run, const Result<model::JobPtr>& job) {
  run.reading = 0;
  const auto& old = *run.order.alloc;
  if (!job.ok()) return out_.ended.push_back({old.id, {0, job.error().detail}, true});
  const auto version = (*job)->job_modify_index;
  if (version.value == run.order.done || version == old.job->job_modify_index ||
      (!run.left.empty() && run.version >= version))
    return;
  drop_all(run);
  run.version = version;
  plan(run, *job);
  go_on(run);
}

// A prestart task may make what another task then fetches or reads.
void Prefetches::plan(Run& run, const model::JobPtr& job) {
  const auto& old = *run.order.alloc;
  auto rehearsed = *job;
  for (auto& group : rehearsed.groups)
    for (auto& task : group.tasks) keep_env_templates(task_of(old, task.name), task);
  auto copy = old;
  copy.job = std::make_shared<const model::Job>(std::move(rehearsed));
  copy.job_version = job->version;
  const auto next = std::make_shared<const model::Allocation>(std::move(copy));
  const auto* group = group_of(*next);
  if (group == nullptr) return;
  const bool prepared = std::ranges::any_of(group->tasks, [](const model::Task& task) {
    return task.lifecycle && task.lifecycle->hook == model::LifecycleHook::prestart;
  });
  for (const auto& task : group->tasks) {
    const auto* before = task_of(old, task.name);
    const bool artifacts = !prepared && !task.artifacts.empty() &&
                           (task.attachments.empty() || !names_late_value(to_json(task.artifacts)));
    const bool for_image = before != nullptr && image_names_late_value(task);
    const bool for_artifacts = before != nullptr && artifacts && names_late_value(to_json(task.artifacts));
    for (auto what = kFirstStartStep; what != StartStep::driver; what = following(what)) {
      if (what == StartStep::artifacts && artifacts) run.left.push_back({{next, task.name, what}});
      if (hook_stage(what) && (for_image || (for_artifacts && what < StartStep::artifacts)))
        run.left.push_back({{next, task.name, what}, !prepared && has_same_rights(*before, task)});
    }
    run.left.push_back({{next, task.name, StartStep::driver}});
  }
  // The ports come last, so that little time passes between their check and the stop.
  if (!group->tasks.empty() && !model::checked_ports(old.job.get(), *job, *group).empty())
    run.left.push_back({{next, group->tasks.front().name, StartStep::permission}});
}

void Prefetches::go_on(Run& run) {
  if (run.left.empty()) return finish(run, {});
  const auto& request = run.left.front().request;
  run.rehearsing = call(request);
  (request.what == StartStep::driver ? run.images : run.values).push_back(run.rehearsing);
  if (hook_stage(request.what)) deadlines_.set(run.order.alloc->id, now_ + kValuesTimeout);
}

// Without its values, a download cannot be named and is left to the start.
void Prefetches::on_outcome(Run& run, const Outcome& outcome) {
  deadlines_.erase(run.order.alloc->id);
  const auto done = run.left.front();
  run.left.pop_front();
  if (outcome.error && done.must_succeed) return finish(run, outcome);
  if (outcome.error)
    std::erase_if(run.left, [&](const Planned& later) {
      const auto& [alloc, task, what] = later.request;
      return task == done.request.task &&
             (hook_stage(what) ||
              (what == StartStep::driver && image_names_late_value(*task_of(*alloc, task))));
    });
  if (outcome.error || done.request.what == StartStep::driver) drop(run.values);
  go_on(run);
}

void Prefetches::finish(Run& run, const Outcome& outcome) {
  const auto& id = run.order.alloc->id;
  const auto error = outcome.error ? outcome.error->detail.substr(0, limits::kPrefetchErrorBytesMax) : "";
  out_.ended.push_back({id, {run.version.value, utf8::repaired(error)}, outcome.recoverable});
  run.rehearsing = 0;
  outcome.error ? drop_all(run) : deadlines_.set(id, now_ + kImagesHeldFor);
}

void Prefetches::drop(std::vector<CallId>& calls) {
  out_.dropped.insert(out_.dropped.end(), calls.begin(), calls.end());
  calls.clear();
}

void Prefetches::drop_all(Run& run) {
  drop(run.values);
  drop(run.images);
  run.left.clear();
  run.rehearsing = 0;
  deadlines_.erase(run.order.alloc->id);
}

}  // namespace core::client

// SPDX-License-Identifier: MPL-2.0
// Jobs that start others: launches of periodic jobs, and dispatches of parameterized ones.
#include <algorithm>

#include "core/base/limits.h"
#include "core/model/validation/repeated_text.h"
#include "core/server/commands/commands.h"

namespace core::server {
namespace {

const Error kNoSuchJob{Errc::rejected, "job not found"};

// The prefix becomes a part of a job's id.
Status check_prefix(const std::string& prefix) {
  const bool fits = prefix.size() <= limits::kDispatchPrefixBytesMax &&
                    std::all_of(prefix.begin(), prefix.end(),
                                [](char c) { return static_cast<unsigned char>(c) > ' ' && c != '/'; });
  return fits ? Status(Unit{})
              : invalid("IdPrefixTemplate: at most 128 characters, without spaces and slashes");
}

}  // namespace

model::PeriodicLaunched make_launch(const model::Job& parent, WallTime launch, bool forced, Setting& s) {
  return {.parent = model::key(parent),
          .launch = launch,
          .forced = forced,
          .evals = {make_eval(model::periodic_child(parent, launch), model::trigger::kPeriodicJob, s)}};
}

Result<Prepared> prepare(const ForcePeriodic& command, Setting& s) {
  const auto job = s.view.job(command.job);
  if (!job) return kNoSuchJob;
  if (!job->periodic || (job->parameterized && !job->dispatched))
    return Error{Errc::rejected, "can't force launch non-periodic job: the job has no periodic block"};
  if (job->stop || !job->periodic->enabled)
    return Error{Errc::rejected,
                 "can't force run a periodic job that is " + std::string(job->stop ? "stopped" : "disabled")};
  auto event = make_launch(*job, s.now, true, s);
  Answer answer;
  answer.eval_id = event.evals.front().id;
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(DispatchJob&& command, Setting& s) {
  TRY(registration_allowed(command.by_management, s));
  const auto job = s.view.job(command.job);
  if (!job) return Error{Errc::rejected, "parameterized job not found"};
  TRY(model::check_dispatch(*job, command.dispatch));
  TRY(check_prefix(command.id_prefix));
  model::JobDispatched event{.parent = command.job, .dispatch = std::move(command.dispatch), .evals = {}};
  event.dispatch.id = model::dispatch_id(*job, command.id_prefix, s.now, s.rng);
  const auto child = model::dispatched_child(*job, event.dispatch);
  TRY(model::check_repeated_text(child, nullptr));
  Answer answer;
  answer.job_id = child.id;
  if (!child.starts_others()) {
    event.evals.push_back(make_eval(child, model::trigger::kJobRegister, s));
    answer.eval_id = event.evals.front().id;
  }
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const SetJobStability& command, Setting& s) {
  if (!s.view.job(command.version.job)) return kNoSuchJob;
  return Prepared(Write{command.version, Answer{}});
}

Result<Prepared> prepare(const TagJobVersion& command, Setting& s) {
  const auto& tag = command.tag;
  if (!s.view.job(tag.job)) return Error{Errc::not_found, "job not found"};
  if (!tag.removed)
    TRY(model::validate(model::VersionTag{.name = tag.name, .description = tag.description, .tagged = {}}));
  return Prepared(Write{tag, Answer{}});
}

Result<Prepared> prepare(NoteScaling&& command, Setting& s) {
  if (!s.view.job(command.note.job)) return Error{Errc::not_found, "job not found"};
  return Prepared(Write{std::move(command.note), Answer{}});
}

}  // namespace core::server

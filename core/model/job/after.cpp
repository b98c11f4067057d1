// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/after.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/model/job/validation.h"

namespace core::model {
namespace {

// Keeps the order of the first occurrences.
std::vector<std::string> without_repeats(std::vector<std::string> texts) {
  std::set<std::string> seen;
  std::erase_if(texts, [&](const std::string& text) { return !seen.insert(text).second; });
  return texts;
}

// "a -> b -> a", from what led to each job.
std::string circle(const JobId& start, const std::map<JobId, JobId>& reached_from) {
  std::string out = start.text;
  for (auto at = reached_from.at(start); at != start; at = reached_from.at(at))
    out.insert(0, at.text + " -> ");
  return start.text + " -> " + out;
}

// `may_follow`: the job that waits can be dispatched by the children of the other (core/model/alloc/chain.h).
Status check_possible(const Awaited& awaited, const JobPtr& job, bool may_follow) {
  if (!job || job->stop) return Unit{};
  const auto refuse = [&](const std::string& why) {
    return Error{Errc::rejected, "after: " + quoted(job->id.text) + " " + why};
  };
  if (job->starts_others() && !(may_follow && awaited.state == AwaitedState::complete))
    return refuse(
        "is periodic or parameterized, so only its child jobs run; name a child job, or make this job "
        "parameterized and wait for \"complete\"");
  if (awaited.state == AwaitedState::complete && !job->ends())
    return refuse("is a " + job->type.text() + " job, which is never complete; wait until it is healthy");
  return Unit{};
}

}  // namespace

Result<Awaited> read_awaited(std::string_view text) {
  const auto colon = text.rfind(':');
  const auto state =
      colon == std::string_view::npos ? std::nullopt : from_word<AwaitedState>(text.substr(colon + 1));
  if (!state || colon == 0)
    return Error{Errc::invalid, "after " + quoted(text) + ": expected \"JOB:complete\" or \"JOB:healthy\""};
  return Awaited{.job = {std::string(text.substr(0, colon))}, .state = *state};
}

std::vector<std::string> awaited_by(const Job& job, const TaskGroup& group) {
  auto out = job.after;
  out.insert(out.end(), group.after.begin(), group.after.end());
  return without_repeats(std::move(out));
}

std::vector<std::string> awaited_by(const Job& job) {
  auto out = job.after;
  for (const auto& group : job.groups) out.insert(out.end(), group.after.begin(), group.after.end());
  return without_repeats(std::move(out));
}

void check_after(const std::vector<std::string>& after, Faults& faults) {
  for (const auto& text : after)
    if (const auto read = read_awaited(text); !read.ok()) faults.add(read.error().detail);
}

Status check_order(const Job& job, const std::function<JobPtr(const JobKey&)>& find) {
  std::map<JobId, JobId> reached_from;
  std::vector<JobId> open;
  const auto follow = [&](const Job& from) {
    for (const auto& text : awaited_by(from))
      if (const auto awaited = read_awaited(text); awaited.ok())
        if (reached_from.try_emplace(awaited->job, from.id).second) open.push_back(awaited->job);
  };
  const std::set<std::string_view> of_job(job.after.begin(), job.after.end());
  for (const auto& text : awaited_by(job)) {
    TRY(const auto awaited, read_awaited(text));
    const bool may_follow = job.parameterized && of_job.contains(text);
    if (awaited.job != job.id) TRY(check_possible(awaited, find({job.ns, awaited.job}), may_follow));
  }
  follow(job);
  while (!open.empty() && !reached_from.contains(job.id)) {
    const auto next = find({job.ns, open.back()});
    open.pop_back();
    if (next) follow(*next);
  }
  if (!reached_from.contains(job.id)) return Unit{};
  return Error{Errc::rejected, "after: the job would wait for itself: " + circle(job.id, reached_from)};
}

}  // namespace core::model

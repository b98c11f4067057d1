// SPDX-License-Identifier: MPL-2.0
// Children of periodic and parameterized jobs. The proposer may have seen an older state. So it is decided
// here whether a launch was already made, whether another child still runs, and which of two equal dispatch
// requests came first.
#include "core/base/digests/digest.h"

#include <algorithm>
#include "core/model/alloc/chain.h"
#include "core/model/alloc/job_eval.h"
#include "core/model/cluster/stopping.h"
#include "core/sched/reconcile/awaited.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

void put_child(model::Job child, std::vector<model::Evaluation> evals, Draft& draft, Applied& applied) {
  child.submit_time = draft.time();
  for (auto& eval : evals) eval.job_id = child.id;
  draft.put_version(std::move(child), evals.size());
  applied.job_modify_index = draft.index();
  stamp(evals, draft.index());
  put_evals(std::move(evals), draft, applied);
}

bool has_live_child(const model::Job& parent, const Draft& draft) {
  const auto book = draft.books().jobs.find(model::key(parent));
  return book != draft.books().jobs.end() &&
         book->second.summary.children.pending + book->second.summary.children.running > 0;
}

// A child that was stopped is dead at once, while its tasks may still run. Only the newest can be stopping:
// no launch has followed it.
bool has_stopping_child(const model::Job& parent, const Draft& draft) {
  const auto& books = draft.books().jobs;
  const auto prefix = parent.id.text + "/periodic-";
  // The ids end in digits, which come before ':'.
  for (auto at = std::make_reverse_iterator(books.lower_bound({"", {prefix + ':'}}));
       at != books.rend() && at->first.id.text.starts_with(prefix); ++at) {
    if (at->first.ns != parent.ns) continue;
    const auto allocs = draft.allocs_of(at->first);
    return std::any_of(allocs.begin(), allocs.end(),
                       [](const auto& alloc) { return model::is_stopping(*alloc); });
  }
  return false;
}

bool would_overlap(const model::Job& parent, const Draft& draft) {
  return has_live_child(parent, draft) ||
         (draft.level() >= core::kLevel3 && has_stopping_child(parent, draft));
}

// Every server draws the same ids. A dispatch that the follower refuses becomes a failed evaluation of it,
// because no user waits for an answer.
void follow(const model::Job& follower, const model::Job& complete, model::Dispatch dispatch, Draft& draft) {
  if (draft.books().jobs[model::key(follower)].dispatched.contains(dispatch.token)) return;
  core::Rng rng(core::checksum(complete.ns + "\n" + complete.id.text + "\n" + follower.id.text) +
                draft.index().value);
  dispatch.id = model::dispatch_id(follower, "", draft.time(), rng);
  auto eval = model::new_eval(follower, {core::make_uuid(rng)}, model::trigger::kJobRegister, draft.time());
  Applied unanswered;
  if (const auto fits = model::check_dispatch(follower, dispatch); !fits.ok()) {
    eval.status = model::EvalStatus::failed;
    eval.status_description = "not dispatched after " + complete.id.text + ": " + fits.error().detail;
    return put_evals({std::move(eval)}, draft, unanswered);
  }
  auto child = model::dispatched_child(follower, dispatch);
  std::vector<model::Evaluation> evals;
  if (!child.starts_others()) evals.push_back(std::move(eval));
  put_child(std::move(child), std::move(evals), draft, unanswered);
}

}  // namespace

void continue_chains(Draft& draft) {
  const auto ended = draft.take_ended();
  if (ended.empty()) return;
  for (const auto& child : ended) {
    const auto allocs = draft.allocs_of(model::key(*child));
    if (!core::sched::is_complete(*child, allocs)) continue;
    const auto result = model::result_of(allocs);
    for (const auto& id : draft.books().jobs[{child->ns, {child->parent_id}}].followers)
      if (const auto follower = draft.job({child->ns, id}); !follower->stop)
        follow(*follower, *child, model::next_in_chain(*follower, *child, result), draft);
  }
  draft.end_entry();
}

Status apply(model::PeriodicLaunched event, Draft& draft, Applied& applied) {
  const auto parent = draft.job(event.parent);
  if (!parent || parent->stop || !parent->periodic || !parent->periodic->enabled)
    return Error{Errc::rejected, "no such periodic job"};
  if (!event.forced) {
    const auto until = model::launched_until(*parent, draft.time());
    if (until && event.launch <= *until) return Error{Errc::conflict, "that launch was seen to before"};
    draft.set_launched(*parent, event.launch);
    if (parent->periodic->prohibit_overlap && would_overlap(*parent, draft)) return core::ok_status();
  }
  // A forced launch may have created a child with the same second in its id.
  while (draft.job({parent->ns, model::periodic_id(*parent, event.launch)}))
    event.launch = event.launch + std::chrono::seconds(1);
  put_child(model::periodic_child(*parent, event.launch), std::move(event.evals), draft, applied);
  return core::ok_status();
}

Status apply(model::JobDispatched event, Draft& draft, Applied& applied) {
  const auto parent = draft.job(event.parent);
  if (!parent) return Error{Errc::rejected, "parameterized job not found"};
  TRY(model::check_dispatch(*parent, event.dispatch));
  const auto& tokens = draft.books().jobs[event.parent].dispatched;
  if (const auto known = tokens.find(event.dispatch.token); known != tokens.end()) {
    applied.found = known->second;
    return core::ok_status();
  }
  put_child(model::dispatched_child(*parent, event.dispatch), std::move(event.evals), draft, applied);
  return core::ok_status();
}

Status apply(model::JobStabilitySet event, Draft& draft, Applied& applied) {
  if (!draft.set_stable(event.job, event.version, event.stable))
    return Error{Errc::rejected, "job " + core::quoted(event.job.id.text) + " has no version " +
                                     std::to_string(event.version)};
  applied.job_modify_index = draft.index();
  return core::ok_status();
}

Status apply(model::JobVersionTagged event, Draft& draft, Applied&) {
  const auto job = draft.job(event.job);
  if (!job) return Error{Errc::not_found, "job not found"};
  const auto of_job =
      core::quoted(event.name) +
      (event.removed ? " not found on job " : " already exists on a different version of job ") +
      core::quoted(event.job.id.text);
  const auto has_it = draft.tagged_version(event.job, event.name);
  if (event.removed) {
    if (!has_it) return Error{Errc::not_found, "tag " + of_job};
    draft.set_tag(event.job, *has_it, std::nullopt);
    return core::ok_status();
  }
  const auto number = event.version.value_or(job->version);
  if (has_it && *has_it != number) return Error{Errc::rejected, "tag " + of_job};
  const model::VersionTag tag{.name = event.name, .description = event.description, .tagged = draft.time()};
  if (!draft.set_tag(event.job, number, tag))
    return Error{Errc::not_found,
                 "job " + core::quoted(event.job.id.text) + " has no version " + std::to_string(number)};
  return core::ok_status();
}

}  // namespace store::state

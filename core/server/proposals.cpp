// SPDX-License-Identifier: MPL-2.0
#include "core/server/proposals.h"

#include <algorithm>

#include "core/base/json_text.h"
#include "core/base/limits.h"
#include "core/model/job/after.h"
#include "core/model/log/payload.h"

namespace core::server {
namespace {

Result<Answer> answered(const Proposals::Pending& pending, const AppliedEntry& entry) {
  if (entry.repeats) return settled_answer(*entry.repeats);
  if (!entry.outcome.ok()) return entry.outcome.error();
  Answer answer = pending.answer;
  answer.index = entry.index;
  if (!entry.answer.eval_id.empty()) answer.eval_id = entry.answer.eval_id;
  if (!entry.answer.job_id.empty()) {  // the child job existed already: no evaluation
    answer.job_id = entry.answer.job_id;
    answer.eval_id = {};
  }
  if (!entry.answer.eval_ids.empty()) answer.eval_ids = entry.answer.eval_ids;
  answer.set_indexes(entry.answer);
  answer.reverted_to = entry.answer.reverted_to;
  return answer;
}

// Once only.
void tell_callers(Proposals::Pending& pending, Result<Answer> result, std::vector<Reply>& replies) {
  for (const auto ticket : std::exchange(pending.merged, {})) replies.push_back({ticket, result});
  if (pending.ticket != 0) replies.push_back({std::exchange(pending.ticket, 0), std::move(result)});
}

}  // namespace

// Some commands answer with one evaluation, others with a list: sets both.
Result<Answer> settled_answer(const model::SettledRequest& request) {
  if (request.refused) return *request.refused;
  Answer answer;
  answer.index = request.index;
  if (!request.evals.empty()) answer.eval_id = request.evals.front();
  answer.eval_ids = request.evals;
  answer.set_indexes(request);
  return answer;
}

Status Proposals::add(model::Event event, WallTime now, Pending pending) {
  const auto reserve = event.is<model::NodeStatusChanged>() ? limits::kNodeStatusReserve : 0;
  if (in_flight() >= limits::kProposalsInFlightMax + reserve)
    return Error{Errc::busy, "too many writes are waiting to be committed"};
  const auto type = model::type_of(event);
  if (const auto* registered = event.get_if<model::JobRegistered>())
    if (registered->job.any_group_everywhere() || !model::awaited_by(registered->job).empty())
      pending.job = std::make_shared<const model::Job>(registered->job);
  auto [payload, decoded] = model::to_payload(std::move(event), std::exchange(pending.origin, {}));
  if (payload->size() > limits::kEventBytesMax)
    return Error{Errc::too_large, "the change takes " + std::to_string(payload->size()) +
                                      " bytes, over the limit of " + std::to_string(limits::kEventBytesMax)};
  if (auto status = json::check_depth(*payload, json::glance(*payload), limits::kEventDepthMax); !status.ok())
    return within("the change is nested too deeply to be stored", std::move(status).error());
  if (pending.job) ++jobs_;
  const auto ticket = next_ticket_++;
  queued_.proposals.push_back({.type = type,
                               .time = now,
                               .request = pending.request,
                               .payload = std::move(payload),
                               .ticket = ticket,
                               .decoded = std::move(decoded)});
  waiting_.emplace(ticket, std::move(pending));
  return Unit{};
}

bool Proposals::under_way(const RequestId& request) const {
  const auto same = [&](const Pending& pending) { return pending.request == request; };
  return std::any_of(waiting_.begin(), waiting_.end(), [&](const auto& one) { return same(one.second); }) ||
         std::any_of(appended_.begin(), appended_.end(),
                     [&](const auto& one) { return same(one.second.second); });
}

void Proposals::each_job(const std::function<void(const model::JobPtr&)>& visit) const {
  if (jobs_ == 0) return;
  for (const auto& [ticket, pending] : waiting_)
    if (pending.job) visit(pending.job);
  for (const auto& [index, entry] : appended_)
    if (entry.second.job) visit(entry.second.job);
}

void Proposals::forget(const Pending& pending) {
  if (pending.job) --jobs_;
}

raft::Proposed Proposals::take_queued() { return std::exchange(queued_, {}); }

void Proposals::on_appended(const raft::Appended& appended) {
  const auto it = waiting_.find(appended.ticket);
  if (it == waiting_.end()) return;  // abandoned meanwhile
  appended_.emplace(appended.id.index, std::pair{appended.id, std::move(it->second)});
  waiting_.erase(it);
}

void Proposals::on_refused(const raft::Refused& refused, std::vector<Reply>& replies) {
  const auto it = waiting_.find(refused.ticket);
  if (it == waiting_.end()) return;
  forget(it->second);
  tell_callers(it->second, refused.error, replies);
  if (it->second.on_outcome) it->second.on_outcome(false);
  if (it->second.lease) refused_.push_back(std::move(*it->second.lease));
  waiting_.erase(it);
}

void Proposals::on_applied(const AppliedEntry& entry, std::vector<Reply>& replies) {
  const auto it = appended_.find(entry.id.index);
  if (it == appended_.end()) return;
  auto [id, pending] = std::move(it->second);
  appended_.erase(it);
  forget(pending);
  if (pending.lease) settled_.push_back(std::move(*pending.lease));
  if (pending.on_outcome) pending.on_outcome(id == entry.id && entry.outcome.ok());
  if (pending.ticket == 0) return;
  // Another leader's entry took the place of ours: ours is gone for good.
  if (id != entry.id)
    tell_callers(pending, Error{Errc::no_leader, "leadership was lost before the write was committed"},
                 replies);
  else
    tell_callers(pending, answered(pending, entry), replies);
}

void Proposals::answer_all(const Error& error, std::vector<Reply>& replies) {
  for (auto& [ticket, pending] : waiting_) tell_callers(pending, error, replies);
  for (auto& [index, entry] : appended_) tell_callers(entry.second, error, replies);
}

void Proposals::abandon(std::vector<Reply>& replies) {
  answer_all({Errc::unknown_fate, "leadership was lost; the write may or may not have been committed"},
             replies);
  waiting_.clear();
  appended_.clear();
  queued_ = {};
  jobs_ = 0;
  settled_.clear();
  refused_.clear();
}

}  // namespace core::server

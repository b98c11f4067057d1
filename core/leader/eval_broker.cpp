// SPDX-License-Identifier: MPL-2.0
#include "core/leader/eval_broker.h"

#include <algorithm>

#include "core/base/id.h"

namespace core::leader {
namespace {

constexpr Duration kFirstNackDelay = 1s;
constexpr Duration kNackDelayStep = 20s;

Duration nack_delay(std::uint32_t deliveries) {
  return deliveries <= 1 ? kFirstNackDelay : kNackDelayStep * (deliveries - 1);
}

// How long until WaitUntil is compared with the wall clock again; zero or less once it has come.
Duration next_look(const model::Evaluation& eval, WallTime wall) {
  return eval.wait_until.at.set() ? std::min(eval.wait_until.at - wall, kClockCheck) : Duration::zero();
}

// Whether the evaluation only asks to look at the job again, so that a newer one can replace it. Evaluations
// that users triggered stay, because users wait for them; so do those of rolling updates, which set the pace.
bool only_looks_again(const model::Evaluation& eval) {
  constexpr std::string_view kTriggers[] = {model::trigger::kNodeUpdate,   model::trigger::kNodeDrain,
                                            model::trigger::kQueuedAllocs, model::trigger::kMaxPlans,
                                            model::trigger::kAllocFailure, model::trigger::kFailedFollowUp,
                                            model::trigger::kPreemption};
  return std::find(std::begin(kTriggers), std::end(kTriggers), eval.triggered_by) != std::end(kTriggers);
}

}  // namespace

void EvalBroker::enqueue(model::EvalPtr eval, Instant now, WallTime wall) {
  ASSERT(!eval->terminal());
  if (refused_.contains(eval->type)) return;
  const auto [it, fresh] = held_.try_emplace(eval->id);
  if (!fresh) return;
  const auto delay = std::max(eval->wait, next_look(*eval, wall));
  it->second.eval = std::move(eval);
  if (delay > Duration::zero())
    timers_.set(it->first, now + delay);
  else
    make_ready(it->second);
  check();
}

void EvalBroker::prefer(const EvalId& eval) {
  if (!held_.contains(eval)) preferred_.insert(eval);
}

void EvalBroker::check() const {
  ASSERT(held_.size() == ready_.size() + leases_.size() + timers_.size() + held_back_count_ + failed_.size() +
                             superseded_.size() + reported_.size());
}

void EvalBroker::make_ready(Held& held) {
  const auto& eval = *held.eval;
  const auto [active, first] = active_.try_emplace(eval.job_key(), eval.id);
  if (!first && active->second != eval.id) {
    held.where = Held::Where::held_back;
    held_back_[eval.job_key()].insert(rank(eval));
    ++held_back_count_;
    return;
  }
  held.where = Held::Where::ready;
  ready_.insert(rank(eval));
}

std::optional<Lease> EvalBroker::dequeue(Instant now) {
  if (ready_.empty()) return std::nullopt;
  const auto id = std::get<EvalId>(*ready_.begin());
  ready_.erase(ready_.begin());
  auto& held = held_.at(id);
  ASSERT(held.where == Held::Where::ready && active_.at(held.eval->job_key()) == id);
  held.where = Held::Where::leased;
  ++held.deliveries;
  Lease lease{held.eval, make_uuid(rng_)};
  leases_[id] = lease.token;
  lease_ends_.set(id, now + kNackTimeout);
  check();
  return lease;
}

const model::Evaluation* EvalBroker::peek() const {
  return ready_.empty() ? nullptr : held_.at(std::get<EvalId>(*ready_.begin())).eval.get();
}

bool EvalBroker::outstanding(const EvalId& eval, const std::string& token) const {
  const auto it = leases_.find(eval);
  return it != leases_.end() && it->second == token;
}

bool EvalBroker::ack(const EvalId& eval, const std::string& token) {
  if (!outstanding(eval, token)) return false;
  remove(eval);
  return true;
}

bool EvalBroker::nack(const EvalId& eval, const std::string& token, Instant now) {
  if (!outstanding(eval, token)) return false;
  give_back(eval, held_.at(eval), now);
  return true;
}

void EvalBroker::give_back(const EvalId& id, Held& held, Instant now) {
  leases_.erase(id);
  lease_ends_.erase(id);
  if (held.deliveries >= kDeliveries) {
    held.where = Held::Where::failed;
    failed_.insert(id);
    return;
  }
  held.where = Held::Where::waiting;
  timers_.set(id, now + nack_delay(held.deliveries));
}

void EvalBroker::remove(const EvalId& eval) {
  const auto it = held_.find(eval);
  if (it != held_.end()) leave(eval, it->second);
  preferred_.erase(eval);
  if (it == held_.end()) return;
  const auto job = it->second.eval->job_key();
  held_.erase(it);
  release_job(job, eval);
  check();
}

void EvalBroker::leave(const EvalId& id, Held& held) {
  const auto& eval = *held.eval;
  ready_.erase(rank(eval));
  leases_.erase(id);
  lease_ends_.erase(id);
  timers_.erase(id);
  failed_.erase(id);
  superseded_.erase(id);
  reported_.erase(id);
  if (held.where != Held::Where::held_back) return;
  const auto it = held_back_.find(eval.job_key());
  ASSERT(it != held_back_.end());
  it->second.erase(rank(eval));
  --held_back_count_;
  if (it->second.empty()) held_back_.erase(it);
}

// If this was the job's active evaluation, makes the job's next one ready.
void EvalBroker::release_job(const model::JobKey& job, const EvalId& eval) {
  const auto active = active_.find(job);
  if (active == active_.end() || active->second != eval) return;
  active_.erase(active);
  supersede(job);
  const auto it = held_back_.find(job);
  if (it == held_back_.end()) return;
  const auto next = std::get<EvalId>(*it->second.begin());
  it->second.erase(it->second.begin());
  --held_back_count_;
  if (it->second.empty()) held_back_.erase(it);
  make_ready(held_.at(next));
}

// Supersedes what is held back for the job, except the newest evaluation and those that users may wait for.
void EvalBroker::supersede(const model::JobKey& job) {
  const auto it = held_back_.find(job);
  if (it == held_back_.end() || it->second.size() < 2) return;
  const auto age = [](const Rank& r) { return std::pair(std::get<Index>(r), std::get<EvalId>(r)); };
  const auto newest = *std::max_element(it->second.begin(), it->second.end(),
                                        [&](const Rank& a, const Rank& b) { return age(a) < age(b); });
  held_back_count_ -= std::erase_if(it->second, [&](const Rank& rank) {
    auto& held = held_.at(std::get<EvalId>(rank));
    if (rank == newest || !only_looks_again(*held.eval)) return false;
    held.where = Held::Where::superseded;
    superseded_.insert(held.eval->id);
    return true;
  });
}

void EvalBroker::report_again(Instant now) {
  for (const auto& id : reported_.take_due(now))
    (held_.at(id).where == Held::Where::failed ? failed_ : superseded_).insert(id);
}

void EvalBroker::advance(Instant now, WallTime wall) {
  report_again(now);
  for (const auto& id : lease_ends_.take_due(now)) give_back(id, held_.at(id), now);
  for (const auto& id : timers_.take_due(now)) {
    auto& held = held_.at(id);
    if (const auto delay = next_look(*held.eval, wall); delay > Duration::zero())
      timers_.set(id, now + delay);
    else
      make_ready(held);
  }
  check();
}

std::optional<Instant> EvalBroker::next_deadline() const {
  return earlier(reported_.next(), earlier(timers_.next(), lease_ends_.next()));
}

std::vector<model::EvalPtr> EvalBroker::take(std::set<EvalId>& ended, Instant now) {
  std::vector<model::EvalPtr> evals;
  std::size_t count = 0;
  for (const auto& id : ended) {
    const auto write = static_cast<std::int64_t>(count++ / kEvalsInWrite);
    if (write == 0) evals.push_back(held_.at(id).eval);
    reported_.set(id, now + (write == 0 ? kReportAgain : write * kEvalWritesApart));
  }
  ended.clear();
  return evals;
}

}  // namespace core::leader

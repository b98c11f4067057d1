// SPDX-License-Identifier: MPL-2.0
#include "core/client/reports.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"

namespace core::client {
namespace {

constexpr Duration kGather = 200ms;
constexpr Duration kApart = 20ms;  // the least time between two reports, however fast tasks come and go
constexpr Duration kRetry = 5s;

bool is_end(const model::AllocClientUpdate& update) {
  return update.client_status == model::ClientStatus::complete ||
         update.client_status == model::ClientStatus::failed;
}

// What decides where other nodes send new connections.
bool same_readiness(const model::TaskState& a, const model::TaskState& b) {
  const auto part = [](const model::TaskState& task) {
    return task.network ? std::pair(task.network->address, task.network->services)
                        : std::pair<std::string, std::vector<std::string>>();
  };
  return a.state == b.state && a.checks == b.checks && part(a) == part(b);
}

}  // namespace

void Reports::put(model::AllocClientUpdate update, Now now) {
  const auto same = [&](const std::map<AllocId, model::AllocClientUpdate>& there) {
    const auto it = there.find(update.id);
    return it != there.end() && same_fields(it->second, update);
  };
  // If the update is in flight or known already, the allocation has returned to that state: whatever waits
  // is dropped.
  parted_.erase(update.id);
  if (same(sent_) || (!sent_.contains(update.id) && !unsure_.contains(update.id) && same(known_)))
    return withdraw(update.id);
  const auto wait =
      update.client_status == told_status(update.id) && !is_news(update) ? kGather : Duration::zero();
  due_ = std::min(due_.value_or(Instant::max()), std::max(now.at + wait, not_before_));
  const auto id = update.id;
  waiting_.insert_or_assign(id, std::move(update));
}

// Does the update have a new health? Its deployment waits for that, as the cluster network does for
// readiness.
bool Reports::is_news(const model::AllocClientUpdate& update) const {
  const auto told = known_.find(update.id);
  if (model::presence_in(update.task_states) != nullptr &&
      (told == known_.end() ||
       !std::ranges::equal(update.task_states, told->second.task_states,
                           [](const auto& a, const auto& b) { return same_readiness(a.second, b.second); })))
    return true;
  if (!update.health.healthy) return false;
  return told == known_.end() || told->second.health.healthy != update.health.healthy;
}

// The status that the servers have once the report in flight has arrived: new allocations begin as pending.
model::ClientStatus Reports::told_status(const AllocId& alloc) const {
  for (const auto* told : {&sent_, &known_})
    if (const auto it = told->find(alloc); it != told->end()) return it->second.client_status;
  return model::ClientStatus::pending;
}

void Reports::withdraw(const AllocId& alloc) {
  waiting_.erase(alloc);
  if (waiting_.empty()) due_.reset();
}

bool Reports::may_end(const AllocId& alloc) const {
  const auto ends_in = [&](const std::map<AllocId, model::AllocClientUpdate>& updates) {
    const auto it = updates.find(alloc);
    return it != updates.end() && is_end(it->second);
  };
  return ends_in(sent_) || ends_in(waiting_) || overtaking_.contains(alloc);
}

void Reports::learn(const model::Allocation& alloc) {
  overtaking_.erase(alloc.id);
  known_.insert_or_assign(alloc.id, model::AllocClientUpdate{.id = alloc.id,
                                                             .client_status = alloc.client_status,
                                                             .client_description = alloc.client_description,
                                                             .task_states = alloc.task_states.unpack(),
                                                             .health = {.healthy = alloc.health.healthy,
                                                                        .canary = false,
                                                                        .at = alloc.health.at,
                                                                        .modify_index = {}}});
}

void Reports::forget(const AllocId& alloc) {
  withdraw(alloc);
  sent_.erase(alloc);
  known_.erase(alloc);
  unsure_.erase(alloc);
  overtaking_.erase(alloc);
}

void Reports::part_with(const AllocId& alloc) {
  known_.erase(alloc);
  overtaking_.erase(alloc);
  if (waiting_.contains(alloc) || sent_.contains(alloc)) parted_.insert(alloc);
}

void Reports::on_accepted(bool overtakes) {
  for (auto& [id, update] : sent_) {
    if (overtakes && is_end(update) && !parted_.contains(id)) overtaking_.insert(id);
    unsure_.erase(id);
    if (parted_.contains(id) && !waiting_.contains(id))
      parted_.erase(id);
    else
      known_.insert_or_assign(id, std::move(update));
  }
  sent_.clear();
}

void Reports::on_failed(Now now) {
  for (const auto& [id, update] : sent_) unsure_.insert(id);
  waiting_.merge(sent_);  // newer updates in waiting_ stay
  sent_.clear();
  not_before_ = now.at + kRetry + rng_.jitter(kRetry);
  due_ = not_before_;
}

std::optional<Report> Reports::take_due(Now now, bool allowed) {
  if (!next_deadline(allowed) || *due_ > now.at) return std::nullopt;
  not_before_ = now.at + kApart;
  Report report;
  while (!waiting_.empty() && report.updates.size() < limits::kAllocReportMax) {
    auto node = waiting_.extract(waiting_.begin());
    report.updates.push_back(node.mapped());
    sent_.insert(std::move(node));
  }
  due_.reset();
  if (!waiting_.empty()) due_ = not_before_;
  return report;
}

std::optional<Instant> Reports::next_deadline(bool allowed) const {
  if (!allowed || !sent_.empty() || waiting_.empty()) return std::nullopt;
  return due_;
}

}  // namespace core::client

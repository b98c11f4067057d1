// SPDX-License-Identifier: MPL-2.0
#include "core/client/container/tracker.h"

#include <algorithm>

namespace core::client::container {
namespace {

// The first question leaves the tasks of an earlier agent time to attach.
constexpr Duration kFirstQuestion = 10s, kQuestionAfterRun = 200ms, kQuestionInterval = 30s;

}  // namespace

ContainerTracker::ContainerTracker(const std::vector<Kept>& restored, Instant now) : now_(now) {
  for (const auto& container : restored) entries_[container.name].container = container;
  if (!entries_.empty()) ask_at_ = now + kFirstQuestion;
}

ContainerTracker::Output ContainerTracker::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  if (!asking_ && ask_at_ && *ask_at_ <= now_) ask();
  return {outbox_.take(), removals_.empty() && std::exchange(dropping_, false)};
}

std::optional<ContainerTracker::Kept> ContainerTracker::own(Kept wanted) const {
  for (const auto& [name, entry] : entries_) {
    const auto& kept = entry.container;
    if (entry.doomed || kept.alloc != wanted.alloc || kept.task != wanted.task ||
        kept.engine != wanted.engine)
      continue;
    wanted.name = name;
    return wanted;
  }
  return std::nullopt;
}

ContainerTracker::Kept ContainerTracker::choose(Kept wanted) const {
  if (auto found = own(wanted)) return std::move(*found);
  const auto identity = [](const Kept& one) {
    return std::tie(one.engine, one.ns, one.job, one.instance, one.task, one.definition);
  };
  for (const auto& [name, entry] : entries_) {
    if (entry.doomed || entry.users > 0 || identity(entry.container) != identity(wanted)) continue;
    wanted.name = name;
    return wanted;
  }
  while (entries_.contains(wanted.name)) wanted.name += "_";
  return wanted;
}

void ContainerTracker::on(const Taken& in) {
  auto& entry = entries_[in.container.name];
  ASSERT(!entry.doomed);
  entry.container = in.container;
  ++entry.users;
  entry.asked = false;
}

void ContainerTracker::on(const Released& in) {
  auto& entry = entries_.at(in.name);
  ASSERT(entry.users > 0);
  --entry.users;
  ask_at_ = earlier(ask_at_, std::optional(now_ + kQuestionAfterRun));
}

void ContainerTracker::on(const DropAll&) {
  dropping_ = true;
  for (auto& [name, entry] : entries_)
    if (entry.users == 0) remove(entry);
}

void ContainerTracker::on(const Replied& in) {
  if (const auto removed = removals_.take_caller(in.call)) {
    if (in.result.ok()) entries_.erase(*removed);
    return;
  }
  if (asking_ != in.call) return;
  asking_.reset();
  const auto obsolete = in.as<std::vector<std::string>>();
  for (auto& [name, entry] : entries_)
    if (std::exchange(entry.asked, false) && obsolete.ok() && std::ranges::count(*obsolete, name) > 0)
      remove(entry);
}

// Also repeats the removals that have failed.
void ContainerTracker::ask() {
  ask_at_.reset();
  model::FindObsoleteContainers question;
  for (auto& [name, entry] : entries_) {
    if (entry.users > 0) continue;
    ask_at_ = now_ + kQuestionInterval;
    entry.asked = !entry.doomed;
    entry.doomed ? remove(entry) : question.idle.push_back(entry.container);
  }
  if (!question.idle.empty()) asking_ = outbox_.call(std::move(question));
}

void ContainerTracker::remove(Entry& entry) {
  ASSERT(entry.users == 0);
  entry.doomed = true;
  if (!removals_.in_call(entry.container.name)) removals_.call(entry.container.name, Remove{entry.container});
}

}  // namespace core::client::container

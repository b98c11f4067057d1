// SPDX-License-Identifier: MPL-2.0
#include "core/server/events/event_ring.h"

#include <algorithm>
#include <iterator>

namespace core::server {
namespace {

constexpr std::size_t kHeldWritesMax = 16384;

}  // namespace

const std::vector<StreamEvent>& EventBatch::events() {
  for (const auto& change : std::exchange(changes_, {})) {
    auto more = events_of(type_, change);
    std::move(more.begin(), more.end(), std::back_inserter(events_));
  }
  for (const auto& plugin : std::exchange(plugins_, {}))
    events_.push_back(plugin_event(type_, index_, plugin.id, plugin.json));
  return events_;
}

// After a restore any object may have changed, and `changes` does not tell which: all subscribers have to
// subscribe again.
bool EventRing::add(const Applied& applied) {
  if (applied.replaced) {
    first_ = end() + 1;
    batches_.clear();
    whole_from_.reset();
  }
  if (most_ == 0) return applied.replaced;
  if (applied.replaced && applied.view)
    whole_from_ = applied.view->index().next();
  else if (!whole_from_ && !applied.entries.empty())
    whole_from_ = applied.entries.front().index;
  const auto before = end();
  auto entry = applied.entries.begin();
  std::vector<model::Change> changes;
  const auto flush = [&] {
    if (changes.empty()) return;
    while (entry != applied.entries.end() && entry->index < changes.front().index) ++entry;
    const bool known = entry != applied.entries.end() && entry->index == changes.front().index;
    batches_.push_back(
        std::make_unique<EventBatch>(known ? entry->type : std::uint16_t{0}, std::exchange(changes, {})));
  };
  for (const auto& change : applied.changes) {
    if (!is_told(change.fact)) continue;
    if (!changes.empty() && changes.front().index != change.index) flush();
    changes.push_back(change);
  }
  flush();
  // The newest write of the batch tells of them.
  if (auto plugins = plugins_.after(applied); !plugins.empty()) batches_.back()->add(std::move(plugins));
  keep(held_ ? std::max(most_, kHeldWritesMax) : most_);
  return applied.replaced || end() != before;
}

void EventRing::keep(std::size_t count) {
  while (batches_.size() > count) {
    whole_from_ = std::max(whole_from_.value_or(Index{}), batches_.front()->index().next());
    batches_.pop_front();
    ++first_;
  }
}

std::uint64_t EventRing::from(Index index) const {
  const auto at = std::find_if(batches_.begin(), batches_.end(),
                               [&](const auto& batch) { return batch->index() >= index; });
  if (at != batches_.end()) return first_ + static_cast<std::uint64_t>(at - batches_.begin());
  return batches_.empty() ? first_ : end() - 1;
}

}  // namespace core::server

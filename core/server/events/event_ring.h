// SPDX-License-Identifier: MPL-2.0
// Keeps the newest writes for the subscribers of the event stream (events.h). Its size does not depend on how
// many subscribers there are, or how slow: each one only remembers the number of its next write. One that
// falls behind the oldest write kept here has to subscribe again.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "core/server/applied.h"
#include "core/server/commands/command.h"
#include "core/server/events/events.h"
#include "core/server/events/plugin_changes.h"

namespace core::server {

// The changes of one write.
class EventBatch {
 public:
  EventBatch(std::uint16_t type, std::vector<model::Change> changes)
      : type_(type), index_(changes.front().index), changes_(std::move(changes)) {}

  Index index() const { return index_; }
  void add(std::vector<ChangedPlugin> plugins) { plugins_ = std::move(plugins); }
  // Built on the first call.
  const std::vector<StreamEvent>& events();

 private:
  std::uint16_t type_;
  Index index_;
  std::vector<model::Change> changes_;  // empty once the events are made
  std::vector<ChangedPlugin> plugins_;
  std::vector<StreamEvent> events_;
};

class EventRing {
 public:
  // Keeps the newest `most` writes.
  explicit EventRing(std::size_t most) : most_(most) {}

  // True if there is something new for subscribers.
  bool add(const Applied& applied);
  // While held, add() keeps many more writes, until trim(): subscribers that are served in turns must not
  // fall behind in between.
  void hold(bool held) { held_ = held; }
  void trim() { keep(most_); }

  // Writes are numbered. at() REQUIRES: first() <= number < end().
  std::uint64_t first() const { return first_; }
  std::uint64_t end() const { return first_ + batches_.size(); }
  EventBatch& at(std::uint64_t number) const { return *batches_[number - first_]; }
  // The number of the first write with this index or a later one. If all are older, the newest.
  std::uint64_t from(Index index) const;
  // False if writes with this index or a later one may be missing: they were dropped, or came before this
  // server started or its state was replaced.
  bool has_all_from(Index index) const { return whole_from_ && index >= *whole_from_; }

 private:
  void keep(std::size_t count);

  std::size_t most_;
  bool held_ = false;
  std::uint64_t first_ = 0;
  std::optional<Index> whole_from_;  // unset until an entry is applied
  std::deque<std::unique_ptr<EventBatch>> batches_;
  PluginChanges plugins_;
};

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The states of an allocation's tasks in one block of memory, which copies share, or a way to fetch them from
// the disk. Those of a task that has just started take 90 bytes instead of 600.
// The bytes never leave the process, so their form may change freely.
#pragma once

#include "core/base/containers/shared_bytes.h"
#include "core/model/alloc/task_state.h"

namespace core::model {

class PackedStates {
 public:
  // Where states are fetched when they are used. May be called on any thread.
  class Source {
   public:
    virtual ~Source() = default;
    virtual const PackedStates& states() const = 0;  // not deferred
    virtual std::optional<std::string> stored_json() const = 0;
  };
  // What can be asked without unpacking or fetching anything.
  enum Trait : std::uint8_t {
    kThere = 1,
    kUntroubled = 2,
    kSucceeded = 4,
    kInterrupted = 8,
    kStarted = 16,
    kInNetwork = 32,
  };

  PackedStates() = default;
  PackedStates(const TaskStates& states);
  // REQUIRES: `traits` are those of the source's states.
  PackedStates(std::shared_ptr<const Source> source, std::uint8_t traits)
      : source_(std::move(source)), traits_(traits) {}

  TaskStates unpack() const;
  // The same states, and not deferred.
  const PackedStates& resolved() const { return source_ ? source_->states() : *this; }
  // What the API shows, if that text is easier to get than the states.
  std::optional<std::string> stored_json() const { return source_ ? source_->stored_json() : std::nullopt; }

  std::uint8_t traits() const { return traits_; }
  bool empty() const { return traits_ == 0; }
  // All tasks run, were never restarted, pass their checks, have current templates and no conditions.
  bool untroubled() const { return (traits_ & kUntroubled) != 0; }
  // There are tasks, and all are successful().
  bool succeeded() const { return (traits_ & kSucceeded) != 0; }
  // As interrupted() of task_end.h.
  bool interrupted() const { return (traits_ & kInterrupted) != 0; }
  // Any task has been started.
  bool started() const { return (traits_ & kStarted) != 0; }
  // Equal states have the same bytes.
  friend bool operator==(const PackedStates& a, const PackedStates& b) {
    return a.traits_ == b.traits_ && a.resolved().bytes_ == b.resolved().bytes_;
  }

 private:
  SharedBytes bytes_;
  std::shared_ptr<const Source> source_;
  std::uint8_t traits_ = 0;
};

// As TaskStates.
void encode(json::Writer& w, const PackedStates& v);
Status decode(json::Value v, PackedStates& out);

}  // namespace core::model

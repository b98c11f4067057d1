// SPDX-License-Identifier: MPL-2.0
// Merges the lines of several sources by time. Those of one source keep their order.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::logs {

// An item of the stream. Without an event it is a line of a task; without anything, a heartbeat.
struct Line {
  Timestamp time = {};
  std::string alloc = {}, name = {}, task = {};
  bool is_stderr = false;
  std::string text = {};
  std::string event = {};
  std::string node = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &Line::time);
    visit("AllocID", &Line::alloc);
    visit("Name", &Line::name);
    visit("Task", &Line::task);
    visit("Stderr", &Line::is_stderr);
    visit("Text", &Line::text);
    visit("Event", &Line::event);
    visit("Node", &Line::node);
  }
};
inline constexpr const char* kEnded = "ended";         // the allocation is over, and all its lines were sent
inline constexpr const char* kCaughtUp = "caught up";  // from a node: what follows is new
inline constexpr const char* kNoAnswer = "no answer";  // of `node`; `text` says why
inline constexpr const char* kGone =
    "gone";  // logs are missing for good, of `node` if that is set; `text` says which
// The text of kCaughtUp from a node that knows no allocation of the job.
inline constexpr const char* kNoAllocations = "no allocations";

class Merge {
 public:
  using Source = std::size_t;

  void push(Source source, Line line);
  // No line comes out while an awaited source has none, since its next one may be the oldest.
  void set_awaited(Source source, bool awaited);
  std::optional<std::pair<Source, Line>> pop();

  std::size_t bytes(Source source) const;  // the approximate memory of the source's lines
  bool empty() const { return heads_.empty(); }

 private:
  struct Queue {
    std::deque<Line> lines;
    std::size_t bytes = 0;
  };
  std::map<Source, Queue> queues_;  // only those that have lines
  std::set<std::pair<Timestamp, Source>> heads_;
  std::set<Source> awaited_;
  std::size_t missing_ = 0;  // awaited sources without a line
};

}  // namespace core::logs

// SPDX-License-Identifier: MPL-2.0
// A question about the past, and the report that a node makes from its stored rows.
#pragma once

#include <functional>
#include <set>

#include "core/usage/samples.h"

namespace core::usage {

struct Range {
  WallTime from, to;  // `from` is the beginning of a step
  std::size_t tier = 0;
  Duration step{};  // a multiple of the tier's interval
};
// The finest tier that reaches back to `since`, and a step that gives few enough points for a chart. A range
// that is made again from its own `from` and `to` is the same, so all nodes answer in the same steps.
Range range_of(WallTime since, WallTime until);
// A time in RFC 3339, or so long before `now`: "90m", "24h", "7d".
Result<WallTime> parse_since(std::string_view text, WallTime now);
// A report on this range without any figures.
Report empty_report(const Range& range);

struct Question {
  Range range;
  // With a job or an allocation, tasks have points and instances. Otherwise there are the totals of all
  // tasks, and the machine's use.
  std::string ns = "*", job = {}, alloc = {};
  bool machine_points = true;
  std::set<SeriesKey> running = {};
  bool only_routes = false;
};

class Summary {
 public:
  explicit Summary(Question question) : question_(std::move(question)) {}

  // Announces a stored series; one that the question is not about is ignored.
  void add_series(std::int64_t id, Series series);
  // REQUIRES: rows come in the order of their times, and lie in the range.
  void add_row(std::int64_t series, WallTime time, const Sums& sums);
  Report take();

 private:
  struct Line {
    Series series;
    Use use = {};
    std::vector<Point> points = {};
    std::vector<float> cpu = {};  // of each row
  };
  bool is_detailed() const { return !question_.job.empty() || !question_.alloc.empty(); }
  TaskUsage task_of(Line& line) const;

  Question question_;
  std::map<std::int64_t, Line> lines_;
};

}  // namespace core::usage

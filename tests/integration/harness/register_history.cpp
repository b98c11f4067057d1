// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/register_history.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace integration {
namespace {

// Searches a linearization of one register's operations by backtracking: takes an operation that may come
// next, continues from there, and undoes it if that fails.
class Search {
 public:
  // REQUIRES: sorted by time of call.
  explicit Search(std::vector<Operation> operations) : operations_(std::move(operations)) {
    std::set<std::uint64_t> read;
    for (const auto& operation : operations_)
      if (!operation.write) read.insert(operation.value);
    // candidate() would never choose a write that was neither answered nor read.
    for (std::size_t i = 0; i < operations_.size(); ++i)
      if (operations_[i].returned || read.contains(operations_[i].value)) open_.insert(i);
  }

  bool finds_order() {
    std::size_t from = 0;
    for (;;) {
      const auto limit = earliest_return();
      if (!limit) return true;  // the rest were never answered, so they need not have happened
      const auto next = candidate(from, *limit);
      if (next == operations_.size()) {
        if (order_.empty()) return false;
        from = take_back();
        continue;
      }
      take(next);
      from = seen_.emplace(progress(), value_).second ? 0 : take_back();
    }
  }

 private:
  struct Step {
    std::size_t operation;
    std::uint64_t value_before;
    std::size_t latest;  // of the operations that are taken so far
  };

  // Identifies the set of taken operations: the latest one, and the few before it that are still open.
  std::vector<std::size_t> progress() const {
    std::vector<std::size_t> out(open_.begin(), open_.lower_bound(order_.back().latest));
    out.push_back(order_.back().latest);
    return out;
  }

  // The earliest end of the remaining operations: one that was called after it cannot come next.
  std::optional<Operation::Time> earliest_return() const {
    std::optional<Operation::Time> earliest;
    for (const auto i : open_) {
      if (earliest && operations_[i].called > *earliest) break;
      if (operations_[i].returned && (!earliest || *operations_[i].returned < *earliest))
        earliest = operations_[i].returned;
    }
    return earliest;
  }
  // A read that returned the current value is always taken first: it changes nothing, so no alternative is
  // lost. Then writes are tried. A write without an answer is tried only if a read returns its value next;
  // otherwise it can as well be left out.
  std::size_t candidate(std::size_t from, Operation::Time limit) const {
    if (const auto read = from == 0 ? read_of(value_, limit) : std::nullopt) return *read;
    for (auto i = open_.lower_bound(from); i != open_.end() && operations_[*i].called <= limit; ++i)
      if (operations_[*i].write && (operations_[*i].returned || read_of(operations_[*i].value, limit)))
        return *i;
    return operations_.size();
  }
  std::optional<std::size_t> read_of(std::uint64_t value, Operation::Time limit) const {
    for (auto i = open_.begin(); i != open_.end() && operations_[*i].called <= limit; ++i)
      if (!operations_[*i].write && operations_[*i].value == value) return *i;
    return std::nullopt;
  }
  void take(std::size_t i) {
    order_.push_back({i, value_, order_.empty() ? i : std::max(i, order_.back().latest)});
    open_.erase(i);
    if (operations_[i].write) value_ = operations_[i].value;
  }
  // Undoes the last operation; returns the index from which to try others.
  std::size_t take_back() {
    const auto [operation, before, latest] = order_.back();
    order_.pop_back();
    open_.insert(operation);
    value_ = before;
    return operations_[operation].write ? operation + 1 : operations_.size();
  }

  std::vector<Operation> operations_;
  std::set<std::size_t> open_;  // not taken yet
  std::uint64_t value_ = 0;
  std::vector<Step> order_;
  std::set<std::pair<std::vector<std::size_t>, std::uint64_t>> seen_;
};

}  // namespace

std::optional<std::string> contradiction(std::vector<Operation> operations) {
  std::erase_if(operations,
                [](const Operation& operation) { return !operation.write && !operation.returned; });
  std::stable_sort(operations.begin(), operations.end(),
                   [](const Operation& a, const Operation& b) { return a.called < b.called; });
  std::map<std::string, std::vector<Operation>> by_key;
  for (auto& operation : operations) by_key[operation.key].push_back(std::move(operation));
  for (auto& [key, history] : by_key)
    if (!Search(std::move(history)).finds_order()) return key;
  return std::nullopt;
}

void RegisterHistory::add(Operation operation) {
  const std::lock_guard lock(mutex_);
  operations_.push_back(std::move(operation));
}

std::vector<Operation> RegisterHistory::all() const {
  const std::lock_guard lock(mutex_);
  return operations_;
}

}  // namespace integration

// SPDX-License-Identifier: MPL-2.0
#include "core/logs/merge.h"

namespace core::logs {
namespace {

std::size_t size_of(const Line& line) {
  return sizeof line + line.text.size() + line.alloc.size() + line.name.size();
}

}  // namespace

void Merge::push(Source source, Line line) {
  auto& queue = queues_[source];
  if (queue.lines.empty()) {
    heads_.emplace(line.time, source);
    missing_ -= awaited_.count(source);
  }
  queue.bytes += size_of(line);
  queue.lines.push_back(std::move(line));
}

void Merge::set_awaited(Source source, bool awaited) {
  const bool changed = awaited ? awaited_.insert(source).second : awaited_.erase(source) > 0;
  if (changed && !queues_.contains(source)) awaited ? ++missing_ : --missing_;
}

std::optional<std::pair<Merge::Source, Line>> Merge::pop() {
  if (missing_ > 0 || heads_.empty()) return std::nullopt;
  const auto source = heads_.extract(heads_.begin()).value().second;
  auto& queue = queues_.at(source);
  queue.bytes -= size_of(queue.lines.front());
  auto line = std::move(queue.lines.front());
  queue.lines.pop_front();
  if (queue.lines.empty()) {
    queues_.erase(source);
    missing_ += awaited_.count(source);
  } else {
    heads_.emplace(queue.lines.front().time, source);
  }
  return std::pair(source, std::move(line));
}

std::size_t Merge::bytes(Source source) const {
  const auto found = queues_.find(source);
  return found == queues_.end() ? 0 : found->second.bytes;
}

}  // namespace core::logs

// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/monitoring/log_tail.h"

#include <map>

namespace cli::compose {

SurplusLines::SurplusLines(const std::vector<core::logs::Line>& lines,
                           const std::vector<Container>& containers, std::size_t tail) {
  // Several containers have one number during an update, and with `mode: global`.
  std::map<std::pair<std::string, std::int64_t>, Names> allocs;
  Names services;
  for (const auto& one : containers) {
    allocs[{one.service, one.number}].insert(one.alloc.id.text);
    services.insert(one.service);
  }
  std::map<std::tuple<std::string, std::int64_t, std::string>, std::size_t> counts;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    const auto number = number_in(line->name);
    const auto& own = allocs[{line->task, number}];
    // The lines of a replaced allocation count for its successor: they may say why it has failed.
    const auto alloc = own.contains(line->alloc) ? line->alloc : own.empty() ? "" : *own.begin();
    if ((own.empty() && services.contains(line->task)) || ++counts[{line->task, number, alloc}] > tail)
      surplus_.insert(key_of(*line));
  }
}

bool SurplusLines::take(const core::logs::Line& line) {
  if (surplus_.empty()) return false;
  const auto found = surplus_.find(key_of(line));
  if (found == surplus_.end()) return false;
  surplus_.erase(found);
  return true;
}

SurplusLines::Key SurplusLines::key_of(const core::logs::Line& line) {
  return {line.alloc, line.task, line.is_stderr, line.time.at, line.text};
}

}  // namespace cli::compose

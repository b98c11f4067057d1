// SPDX-License-Identifier: MPL-2.0
// Which of the names "JOB.GROUP[0]", "JOB.GROUP[1]", ... are in use.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/alloc/alloc.h"

namespace core::sched {

class Names {
 public:
  Names(const JobId& job, const std::string& group) : prefix_(model::alloc_name(job, group, 0)) {
    prefix_.resize(prefix_.rfind('[') + 1);
  }

  // False when another allocation has the name already, or it is no name of this group.
  bool take(std::string_view name) {
    const auto index = name.starts_with(prefix_) && name.rfind('[') + 1 == prefix_.size()
                           ? model::name_index(name)
                           : std::nullopt;
    return index && take(*index);
  }
  // The lowest free name, taken.
  std::string next() {
    while (!take(next_)) ++next_;
    return prefix_ + std::to_string(next_) + "]";
  }

 private:
  // Names mostly come in order, so that they are appended.
  bool take(std::uint64_t index) {
    const auto at = used_.empty() || used_.back() < index
                        ? used_.end()
                        : std::lower_bound(used_.begin(), used_.end(), index);
    if (at != used_.end() && *at == index) return false;
    used_.insert(at, index);
    return true;
  }

  std::string prefix_;               // up to the index
  std::vector<std::uint64_t> used_;  // in order
  std::uint64_t next_ = 0;
};

}  // namespace core::sched

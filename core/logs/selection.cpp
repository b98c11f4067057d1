// SPDX-License-Identifier: MPL-2.0
#include "core/logs/selection.h"

namespace core::logs {

void ContextLines::add(const Selection& selection, Line line, bool matches, std::vector<Line>& out) {
  if (matches) {
    for (; !held_.empty(); held_.pop_front()) out.push_back(std::move(held_.front()));
    out.push_back(std::move(line));
    after_left_ = selection.after;
  } else if (after_left_ > 0) {
    --after_left_;
    out.push_back(std::move(line));
  } else {
    held_.push_back(std::move(line));
    if (held_.size() > selection.before) held_.pop_front();
  }
}

}  // namespace core::logs

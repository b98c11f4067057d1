// SPDX-License-Identifier: MPL-2.0
#include "core/leader/paced_set.h"

#include <algorithm>

#include "core/model/view.h"

namespace core::leader {

template <class Key>
std::optional<Key> PacedSet<Key>::take(Instant now) {
  paid_at_ = std::max(paid_at_, now - pace_ * kBurst);
  if (paid_at_ > now) return std::nullopt;
  if (keys_.empty()) return last_ = std::nullopt;
  const auto next = last_ ? keys_.upper_bound(*last_) : keys_.end();
  return last_ = std::move(keys_.extract(next == keys_.end() ? keys_.begin() : next).value());
}

template class PacedSet<DeploymentId>;
template class PacedSet<NodeId>;
template class PacedSet<model::JobKey>;

}  // namespace core::leader

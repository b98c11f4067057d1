// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/condition.h"

#include <algorithm>
#include <utility>

namespace core::model {

const Condition* find_condition(const Conditions& all, ConditionKind kind) {
  const auto found = std::ranges::find(all, kind, &Condition::kind);
  return found == all.end() ? nullptr : &*found;
}

bool set_condition(Conditions& all, ConditionKind kind, std::optional<Condition> now) {
  const auto place = std::ranges::lower_bound(all, kind, {}, &Condition::kind);
  const bool present = place != all.end() && place->kind == kind;
  if (!now) {
    if (present) all.erase(place);
    return present;
  }
  now->kind = kind;
  if (present) return std::exchange(*place, *now) != *now;
  all.insert(place, std::move(*now));
  return true;
}

void date_conditions(Conditions& reported, const Conditions& stored, WallTime now) {
  for (auto& condition : std::exchange(reported, {})) {
    const auto kind = condition.kind;
    const auto* before = find_condition(stored, kind);
    condition.since = before != nullptr ? before->since : Timestamp{now};
    set_condition(reported, kind, std::move(condition));
  }
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// How a draft finds an object and records what became of it.
#pragma once

#include <type_traits>
#include <utility>

#include "store/state/apply/draft.h"

namespace store::state {

template <class Object>
bool belongs_to(const Object& object, const model::JobKey& job) {
  return object.job_id == job.id && object.ns == job.ns;
}

// The object as changed by this draft, or else as it was before.
template <class Marks, class Key, class Before>
auto find(const Marks& marks, const Key& key, Before&& before) {
  const auto at = marks.find(key);
  return at == marks.end() ? before() : at->second.now;
}

// Records the new state of an object. REQUIRES: `before` is what find() returned.
template <class Marks, class Key, class Ptr>
auto& note(Marks& marks, const Key& key, const Ptr& before, std::type_identity_t<Ptr> now, Extent extent) {
  const auto [at, added] = marks.try_emplace(key);
  auto& mark = at->second;
  if (added) mark.fresh = before == nullptr;
  mark.whole = mark.whole || before == nullptr || extent == Extent::whole;
  mark.only_reported = extent == Extent::reported && (added || mark.only_reported);
  mark.now = std::move(now);
  return mark;
}

}  // namespace store::state

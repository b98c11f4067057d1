// SPDX-License-Identifier: MPL-2.0
// Variables and the keys that encrypt them. Check-and-set is decided here, where the variable's current
// version is known.
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

Status as_expected(const model::VariablePtr& stored, const std::optional<Index>& check_index) {
  const auto now = stored ? stored->modify_index : Index{};
  if (!check_index || *check_index == now) return core::ok_status();
  return Error{Errc::conflict, "cas error: requested index " + core::to_string(*check_index) +
                                   "; found index " + core::to_string(now)};
}

// While a variable is locked, only the holder changes it. A writer who held the lock learns that it is gone.
Status by_holder(const model::VariablePtr& stored, const std::string& lock_id) {
  const auto holder = stored ? stored->holder() : std::string();
  if (holder == lock_id) return core::ok_status();
  return Error{Errc::conflict,
               holder.empty() ? "variable doesn't hold a lock" : "attempting to modify locked variable"};
}

}  // namespace

Status apply(model::VariableSet event, Draft& draft, Applied&) {
  const auto stored = draft.variable(event.variable);
  TRY(as_expected(stored, event.check_index));
  TRY(by_holder(stored, event.lock_id));
  draft.put(event.variable, std::move(event.items), stored ? stored->lock : std::nullopt);
  return core::ok_status();
}

Status apply(model::VariableLocked event, Draft& draft, Applied&) {
  const auto stored = draft.variable(event.variable);
  if (stored && stored->lock && (stored->lock->lapsed || stored->lock->id != event.lock.id))
    return Error{Errc::conflict, "attempting to modify locked variable"};
  draft.put(event.variable, stored && event.keep_items ? stored->sealed : std::move(event.items),
            std::move(event.lock));
  return core::ok_status();
}

Status apply(model::VariableUnlocked event, Draft& draft, Applied&) {
  const auto stored = draft.variable(event.variable);
  if (!stored) return Error{Errc::not_found, "variable doesn't exist"};
  const bool by_leader = event.lock_id.empty();
  TRY(by_leader ? as_expected(stored, event.modify_index) : by_holder(stored, event.lock_id));
  auto lock = stored->lock;
  if (by_leader && lock && !lock->lapsed && lock->delay > core::Duration::zero())
    lock->lapsed = true;
  else
    lock.reset();
  draft.put(event.variable, stored->sealed, std::move(lock));
  return core::ok_status();
}

Status apply(model::VariableDeleted event, Draft& draft, Applied&) {
  const auto stored = draft.variable(event.variable);
  TRY(as_expected(stored, event.check_index));
  TRY(by_holder(stored, event.lock_id));
  // The delay would go with the variable.
  if (stored && stored->lock && stored->lock->lapsed)
    return Error{Errc::conflict,
                 "the variable's lock has lapsed: it cannot be deleted until the delay is over"};
  if (stored) draft.remove(stored);
  return core::ok_status();
}

Status apply(model::RootKeyAdded event, Draft& draft, Applied&) {
  const auto others = draft.root_keys();
  if (event.only_first && !others.empty()) return Error{Errc::conflict, "there is a root key already"};
  for (const auto& other : others) {
    if (!event.rekey || other->rekeying || other->id == event.key.id) continue;
    auto changed = *other;
    changed.rekeying = true;
    draft.put(std::move(changed));
  }
  draft.put(std::move(event.key));
  return core::ok_status();
}

Status apply(model::RootKeyRemoved event, Draft& draft, Applied&) {
  for (const auto& key : draft.root_keys()) {
    if (key->id != event.id) continue;
    if (!event.force && draft.needs_key(event.id))
      return Error{Errc::rejected, "root key in use, cannot delete"};
    draft.remove(key);
    return core::ok_status();
  }
  return Error{Errc::not_found, "root key not found"};
}

}  // namespace store::state

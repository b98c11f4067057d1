// SPDX-License-Identifier: MPL-2.0
#include "core/leader/variable_locks.h"

#include <variant>

namespace core::leader {

void VariableLocks::rebuild(const model::StateView& view, Instant now) {
  locks_.clear();
  agenda = {};
  view.each_variable([&](const model::VariablePtr& variable) { note(*variable, now); });
}

void VariableLocks::on_change(const model::Change& change, Instant now) {
  const auto* changed = change.fact.get_if<model::VariableChanged>();
  if (changed == nullptr) return;
  if (changed->removed)
    forget(changed->variable->key);
  else
    note(*changed->variable, now);
}

void VariableLocks::note(const model::Variable& variable, Instant now) {
  if (!variable.lock) return forget(variable.key);
  const auto& lock = *variable.lock;
  auto& known = locks_[variable.key];
  // Anybody may write to the variable during the delay. That does not prolong it.
  if (lock.lapsed && known.phase == Phase::delayed) return;
  known = {.phase = lock.lapsed ? Phase::delayed : Phase::held, .ttl = lock.ttl};
  agenda.set(variable.key, now + (lock.lapsed ? lock.delay : lock.ttl));
}

void VariableLocks::forget(const model::VariableKey& variable) {
  locks_.erase(variable);
  agenda.erase(variable);
}

Status VariableLocks::renew(const model::VariableKey& variable, Instant now) {
  const auto known = locks_.find(variable);
  if (known == locks_.end() || known->second.phase != Phase::held)
    return Error{Errc::conflict, "variable doesn't hold a lock"};
  agenda.set(variable, now + known->second.ttl);
  return Unit{};
}

void VariableLocks::renew_all(Instant now) {
  for (const auto& [variable, known] : locks_) (void)renew(variable, now);
}

std::vector<model::VariableUnlocked> VariableLocks::take_due(const model::StateView& view, Instant now) {
  std::vector<model::VariableUnlocked> out;
  for (const auto& key : agenda.take_due(now)) {
    const auto variable = view.variable(key);
    if (!variable) continue;
    auto& phase = locks_[key].phase;
    if (phase == Phase::held) phase = Phase::ending;
    agenda.await_outcome(key);
    out.push_back({.variable = key, .lock_id = {}, .modify_index = variable->modify_index});
  }
  return out;
}

}  // namespace core::leader

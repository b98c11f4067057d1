// SPDX-License-Identifier: MPL-2.0
// Variables and root keys. The state machine compares a variable's check index, which depends on the order of
// the log.
#include <algorithm>

#include "core/server/commands/commands.h"

namespace core::server {

Result<Prepared> prepare(SetVariable&& command, Setting&) {
  if (!model::is_internal(command.variable) || command.acquire)
    TRY(model::check_variable_path(command.variable.path));
  if (command.sealed.key_id.empty())
    return invalid("the items of a variable must be encrypted before they are stored");
  if (command.acquire) {
    TRY(model::check_lock(*command.acquire));
    return Prepared(Write{model::VariableLocked{.variable = std::move(command.variable),
                                                .lock = std::move(*command.acquire),
                                                .items = std::move(command.sealed),
                                                .keep_items = command.keep_items},
                          Answer{}});
  }
  return Prepared(Write{model::VariableSet{.variable = std::move(command.variable),
                                           .items = std::move(command.sealed),
                                           .check_index = command.check_index,
                                           .lock_id = std::move(command.lock_id)},
                        Answer{}});
}

Status check_holder(const model::StateView& view, const model::VariableKey& variable,
                    const std::string& lock_id) {
  if (lock_id.empty()) return invalid("missing lock ID");
  const auto stored = view.variable(variable);
  if (!stored) return Error{Errc::not_found, "variable doesn't exist"};
  const auto holder = stored->holder();
  if (holder.empty()) return Error{Errc::conflict, "variable doesn't hold a lock"};
  if (holder != lock_id) return Error{Errc::conflict, "attempting to modify locked variable"};
  return Unit{};
}

Result<Prepared> prepare(const ReleaseLock& command, Setting& s) {
  TRY(check_holder(s.view, command.variable, command.lock_id));
  return Prepared(Write{
      model::VariableUnlocked{.variable = command.variable, .lock_id = command.lock_id, .modify_index = {}},
      Answer{}});
}

// Without a check index, deleting a variable that does not exist succeeds without a write.
Result<Prepared> prepare(const DeleteVariable& command, Setting& s) {
  if (model::is_internal(command.variable.variable))
    TRY(model::check_variable_path(command.variable.variable.path));
  const bool unchecked = !command.variable.check_index || command.variable.check_index->value == 0;
  if (unchecked && !s.view.variable(command.variable.variable)) return Prepared(Answer{});
  return Prepared(Write{command.variable, Answer{}});
}

Result<Prepared> prepare(AddRootKey&& command, Setting& s) {
  if (command.key.only_first && !s.view.root_keys().empty())
    return Error{Errc::conflict, "there is a root key already"};
  return Prepared(Write{std::move(command.key), Answer{}});
}

Result<Prepared> prepare(const RemoveRootKey& command, Setting& s) {
  const auto keys = s.view.root_keys();
  const auto active = model::active_key(keys, s.now);
  if (active && active->id == command.key.id)
    return Error{Errc::invalid, "active root key cannot be deleted - call rotate first"};
  const bool there =
      std::any_of(keys.begin(), keys.end(), [&](const auto& key) { return key->id == command.key.id; });
  if (!there) return Error{Errc::not_found, "root key not found"};
  return Prepared(Write{command.key, Answer{}});
}

}  // namespace core::server

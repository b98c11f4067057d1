// SPDX-License-Identifier: MPL-2.0
// Commands about variables, their locks, and the root keys that encrypt them; see core/server/types.h.
#pragma once

#include <optional>
#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/caller.h"
#include "core/model/log/event_variables.h"

namespace core::server {

// Writes a variable. The server that receives the command encrypts `items` into `sealed`, and clears `items`
// before the command goes on to the leader and the log.
struct SetVariable {
  static constexpr const char* kName = "Variables.Apply";
  static constexpr std::uint16_t kMethod = 70;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::none;
  model::VariableKey variable;
  model::Items items;
  model::SealedItems sealed;
  std::optional<Index> check_index;
  std::string lock_id = {};                         // of the lock that the writer holds
  std::optional<model::VariableLock> acquire = {};  // lock the variable; `items` may be empty
  bool keep_items = false;                          // with `acquire`: `items` are only for a new variable
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &SetVariable::variable);
    visit("Items", &SetVariable::items);
    visit("Sealed", &SetVariable::sealed);
    visit("CheckIndex", &SetVariable::check_index);
    visit("LockID", &SetVariable::lock_id);
    visit("Acquire", &SetVariable::acquire);
    visit("KeepItems", &SetVariable::keep_items);
  }
};
struct DeleteVariable {
  static constexpr const char* kName = "Variables.Delete";
  static constexpr std::uint16_t kMethod = 71;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::none;
  model::VariableDeleted variable;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &DeleteVariable::variable);
  }
};
struct RenewLock {  // of a variable; writes nothing
  static constexpr const char* kName = "Variables.RenewLock";
  static constexpr std::uint16_t kMethod = 77;
  static constexpr FeatureLevel kSince = kLevel2;
  model::VariableKey variable;
  std::string lock_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &RenewLock::variable);
    visit("LockID", &RenewLock::lock_id);
  }
};
struct ReleaseLock {
  static constexpr const char* kName = "Variables.ReleaseLock";
  static constexpr std::uint16_t kMethod = 78;
  static constexpr FeatureLevel kSince = kLevel2;
  model::VariableKey variable;
  std::string lock_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &ReleaseLock::variable);
    visit("LockID", &ReleaseLock::lock_id);
  }
};
struct AddRootKey {  // between servers
  static constexpr const char* kName = "Keyring.Update";
  static constexpr std::uint16_t kMethod = 72;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::none;
  model::RootKeyAdded key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &AddRootKey::key);
  }
};
struct RemoveRootKey {
  static constexpr const char* kName = "Keyring.Delete";
  static constexpr std::uint16_t kMethod = 73;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::none;
  model::RootKeyRemoved key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &RemoveRootKey::key);
  }
};

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// Events about variables and the root keys that encrypt them; see event.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/access/variable.h"

namespace core::model {

// Creates a variable or replaces its items. With check_index its ModifyIndex must be that; 0: it must not
// exist.
struct VariableSet {
  static constexpr std::uint16_t kType = 50;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "VariableSet";
  VariableKey variable;
  SealedItems items;
  std::optional<Index> check_index;
  std::string lock_id = {};  // of the lock that the writer holds
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &VariableSet::variable);
    visit("Items", &VariableSet::items);
    visit("CheckIndex", &VariableSet::check_index);
    visit("LockID", &VariableSet::lock_id);
  }
};
struct VariableDeleted {
  static constexpr std::uint16_t kType = 51;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "VariableDeleted";
  VariableKey variable;
  std::optional<Index> check_index;
  std::string lock_id = {};  // as in VariableSet
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &VariableDeleted::variable);
    visit("CheckIndex", &VariableDeleted::check_index);
    visit("LockID", &VariableDeleted::lock_id);
  }
};

// Somebody acquires the lock of a variable, which is created if it does not exist. Who holds the lock may
// acquire it again.
struct VariableLocked {
  static constexpr std::uint16_t kType = 54;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "VariableLocked";
  VariableKey variable;
  VariableLock lock;
  SealedItems items;
  bool keep_items = false;  // `items` are only for a new variable
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &VariableLocked::variable);
    visit("Lock", &VariableLocked::lock);
    visit("Items", &VariableLocked::items);
    visit("KeepItems", &VariableLocked::keep_items);
  }
};
// A lock ends. Either its holder releases it, or the leader finds that it was not renewed or that its delay
// is over. The leader's event is refused if the variable has changed since: its holder may have spoken.
struct VariableUnlocked {
  static constexpr std::uint16_t kType = 55;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "VariableUnlocked";
  VariableKey variable;
  std::string lock_id;  // of the holder; empty: the leader ends the lock
  Index modify_index;   // of the variable as the leader knows it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Variable", &VariableUnlocked::variable);
    visit("LockID", &VariableUnlocked::lock_id);
    visit("ModifyIndex", &VariableUnlocked::modify_index);
  }
};

// A new root key, which encrypts variables from its publish_time on.
struct RootKeyAdded {
  static constexpr std::uint16_t kType = 52;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "RootKeyAdded";
  RootKey key;
  bool only_first = false;  // refuse if there is a root key already
  bool rekey = false;       // re-encrypt what older keys encrypted
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &RootKeyAdded::key);
    visit("OnlyFirst", &RootKeyAdded::only_first);
    visit("Rekey", &RootKeyAdded::rekey);
  }
};
struct RootKeyRemoved {
  static constexpr std::uint16_t kType = 53;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "RootKeyRemoved";
  std::string id;
  bool force = false;  // delete it even if variables are encrypted with it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("KeyID", &RootKeyRemoved::id);
    visit("Force", &RootKeyRemoved::force);
  }
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// The event of stored receivers (../receiver.h).
#pragma once

#include "core/model/log/event.h"

namespace core::health {

inline model::VariableKey destination_variable(const std::string& receiver) {
  return {"default", "@alert-receivers/" + receiver};
}

}  // namespace core::health

namespace core::model {

// Changes the record of a receiver together with its variable.
struct ReceiverChanged {
  static constexpr std::uint16_t kType = 140;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "ReceiverChanged";
  std::string name;
  RecordsChanged records;
  std::optional<SealedItems> destination;  // unset: the variable is removed
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ReceiverChanged::name);
    visit("Records", &ReceiverChanged::records);
    visit("Destination", &ReceiverChanged::destination);
  }
};

}  // namespace core::model

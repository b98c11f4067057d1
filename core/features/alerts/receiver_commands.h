// SPDX-License-Identifier: MPL-2.0
// The commands that store and remove a receiver. Only servers send them.
#pragma once

#include "core/features/alerts/receiver.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct StoreReceiver {
  static constexpr const char* kName = "Alert.StoreReceiver";
  static constexpr std::uint16_t kMethod = 109;
  static constexpr FeatureLevel kSince = kLevel6;
  health::Receiver receiver;
  model::SealedItems destination;  // the server that was asked has checked and encrypted it
  bool replace = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Receiver", &StoreReceiver::receiver);
    visit("Destination", &StoreReceiver::destination);
    visit("Replace", &StoreReceiver::replace);
  }
};

struct RemoveReceiver {
  static constexpr const char* kName = "Alert.RemoveReceiver";
  static constexpr std::uint16_t kMethod = 111;
  static constexpr FeatureLevel kSince = kLevel6;
  std::string name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &RemoveReceiver::name);
  }
};

Result<Prepared> prepare(StoreReceiver&& command, Setting& s);
Result<Prepared> prepare(RemoveReceiver&& command, Setting& s);

}  // namespace core::server

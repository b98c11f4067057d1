// SPDX-License-Identifier: MPL-2.0
// Commands about silences. Only servers send them.
#pragma once

#include <cstdint>
#include <string>

#include "core/features/alerts/alerts.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct AddSilence {
  static constexpr const char* kName = "Alert.AddSilence";
  static constexpr std::uint16_t kMethod = 106;
  static constexpr FeatureLevel kSince = kLevel4;
  health::Silence silence;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Silence", &AddSilence::silence);
  }
};

struct RemoveSilence {
  static constexpr const char* kName = "Alert.RemoveSilence";
  static constexpr std::uint16_t kMethod = 107;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string silence;  // its id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SilenceID", &RemoveSilence::silence);
  }
};

Result<model::Event> decide(const AddSilence& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const RemoveSilence& command, const model::StateView& view, WallTime now);

}  // namespace core::server

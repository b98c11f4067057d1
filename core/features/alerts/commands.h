// SPDX-License-Identifier: MPL-2.0
// Commands about silences and ledgers. Only servers send them, each through for_cluster_level()
// (core/server/commands/record_commands.h).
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

struct StoreLedger {
  static constexpr const char* kName = "Alert.StoreLedger";
  static constexpr std::uint16_t kMethod = 108;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string rule;  // the name of the `alert` block
  health::Ledger ledger;
  Index only_if;  // the modify index of the ledger that it replaces; 0: there is none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Rule", &StoreLedger::rule);
    visit("Ledger", &StoreLedger::ledger);
    visit("OnlyIf", &StoreLedger::only_if);
  }
};

Result<model::Event> decide(const AddSilence& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const RemoveSilence& command, const model::StateView& view, WallTime now);
Result<model::Event> decide(const StoreLedger& command, const model::StateView& view, WallTime now);

// Each checks a record that came in a ChangeRecords.
Status check_silence_record(const model::Record& record);
Status check_ledger_record(const model::Record& record);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// A time in which no server led the cluster, as it is stored and announced afterwards.
#pragma once

#include "core/features/alerts/alert_io.h"

namespace core::health {

// Only the last one is stored. The history has the others.
struct Outage {
  static constexpr model::RecordPlace kPlace{.prefix = "outage"};
  std::string id;
  Timestamp since, until;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Outage::id);
    visit("Since", &Outage::since);
    visit("Until", &Outage::until);
  }
};

inline const Outage* last_outage(const model::StateView& view) { return view.get<Outage>(""); }
// With its length, its times and a summary.
Alert alert_of(const Outage& outage);
// The one message that tells the rule's receiver of it. Each leader makes the same.
Message message_of(const Outage& outage, const server::alert::Rule& rule);

}  // namespace core::health

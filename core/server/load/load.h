// SPDX-License-Identifier: MPL-2.0
// How far a server is behind with its work.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/time.h"

namespace core::server {

// What the event loop spends its time on. `io` is the rest: mostly sockets and TLS.
enum class Activity : std::uint8_t { io, raft, applying, plans, duties, commands, users, nodes, watches };
inline constexpr std::size_t kActivities = 9;
constexpr std::array<std::string_view, kActivities> words(Activity) {
  return {"io", "raft", "applying", "plans", "duties", "commands", "users", "nodes", "watches"};
}

// Of the last moments.
struct Load {
  Duration turn{};           // the longest of the event loop
  std::string busiest = {};  // the word of an Activity
  Duration queued{};         // the longest wait of work for nodes
  Duration unapplied{};      // the age of the oldest entry that is not applied
  bool refuses = false;

  bool behind() const;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Turn", &Load::turn);
    visit("Busiest", &Load::busiest);
    visit("Queued", &Load::queued);
    visit("Unapplied", &Load::unapplied);
    visit("Refuses", &Load::refuses);
  }
};

}  // namespace core::server

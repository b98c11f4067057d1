// SPDX-License-Identifier: MPL-2.0
// Settings of a run that override what its seed would draw.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace sim {

inline constexpr core::Duration kTrouble = std::chrono::seconds(20);

// What is simulated: whole servers, members of gossip, one client, or servers with clients and data.
enum class Subject { servers, gossip, client, cluster };
// As in `sim --gossip` and `make sim-gossip`; empty for servers.
constexpr std::string_view name_of(Subject subject) {
  constexpr std::string_view kNames[] = {"", "gossip", "client", "cluster"};
  return kNames[static_cast<std::size_t>(subject)];
}

struct Setup {
  Subject subject = Subject::servers;
  std::size_t servers = 0;                       // or members; 0: drawn from the seed
  std::optional<std::vector<std::size_t>> only;  // numbers (from 1) of the faults to inject; default: all
  core::Duration trouble = kTrouble;             // duration of the faulty phase
  bool talk = false;
};

}  // namespace sim

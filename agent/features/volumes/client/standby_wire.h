// SPDX-License-Identifier: MPL-2.0
// What a standby asks of the primary's agent: the JSON body of PUT /v1/client/copy/PAIRING.standby.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/client/standby/primary.h"

namespace agent::client {

enum class StandbyVerb {
  ping,   // answered by a Stamp
  begin,  // by a pool::Snapshot
  read    // by kMoreOfStream and the next bytes of that snapshot's stream, or by kEndOfStream
};
constexpr std::array<std::string_view, 3> words(StandbyVerb) { return {"ping", "begin", "read"}; }
inline constexpr std::string_view kMoreOfStream = "+", kEndOfStream = ".";

struct StandbyRequest {
  StandbyVerb verb = StandbyVerb::ping;
  std::optional<core::client::standby::Stamp> extends = {};
  std::optional<core::client::standby::Stamp> copied = {};  // ping: see Primary::Copied
  std::string snapshot = {};                                // begin: the one that the standby has
  std::uint64_t offset = 0;
  std::string move = {};  // these two: see check_snapshot()
  std::vector<std::string> resting = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Verb", &StandbyRequest::verb);
    visit("Extends", &StandbyRequest::extends);
    visit("Snapshot", &StandbyRequest::snapshot);
    visit("Offset", &StandbyRequest::offset);
    visit("MoveID", &StandbyRequest::move);
    visit("Resting", &StandbyRequest::resting);
    visit("Copied", &StandbyRequest::copied);
  }
};

}  // namespace agent::client

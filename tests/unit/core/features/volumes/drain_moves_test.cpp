// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/volumes/model/event_volume_moves.h"
#include "core/model/log/needed_level.h"

using namespace core;
using namespace core::model;

TEST_CASE("a drain stores its moves as a list of objects, and only if it has any", "[volumes][wire]") {
  NodeDrainChanged drain;
  drain.moves = pack_moves({});
  CHECK(encode_payload(drain) == "{}");
  CHECK(needed_level(Event(drain)).level == kLevel1);

  VolumeMove move;
  move.id = "m";
  drain.moves = pack_moves({move});
  const auto payload = encode_payload(drain);
  CHECK(payload == R"({"Moves":[)" + to_compact_json(move) + "]}");
  CHECK(needed_level(Event(drain)).level == kLevel4);
  const auto decoded = decode_event(NodeDrainChanged::kType, payload).value();
  CHECK(moves_of(decoded.as<NodeDrainChanged>()).value().at(0).id == "m");
}

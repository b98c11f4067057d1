// SPDX-License-Identifier: MPL-2.0
// Commands show the words of a later release as they are.
#include <catch2/catch.hpp>

#include "cli/api.h"
#include "core/history/history_entry.h"
#include "core/procedures/procedure.h"

TEST_CASE("a command keeps an unknown word, which everything else refuses", "[cli][level]") {
  using Kinds = std::vector<core::history::Kind>;
  const std::string text = R"(["comet","job","nebula","comet"])";
  CHECK(!core::from_json<Kinds>(text).ok());
  Kinds kinds;
  REQUIRE(cli::decode_shown(core::json::parse(text)->root(), kinds).ok());
  CHECK(kinds[0] == kinds[3]);
  CHECK(kinds[0] != kinds[2]);
  CHECK(kinds[1] == core::history::Kind::job);
  CHECK(core::to_json(kinds) == text);
  CHECK(!core::from_json<Kinds>(R"(["\u001b[2J"])", cli::kAnswerParsing).ok());
}

TEST_CASE("a procedure of an unknown kind is followed to its end", "[cli][level]") {
  auto procedure = core::from_json<core::procedures::Procedure>(R"({"Kind":"comet","Stage":"rising"})",
                                                                cli::kAnswerParsing)
                       .value();
  CHECK(procedure.active());
  procedure.stage = "done";
  CHECK(!procedure.active());
}

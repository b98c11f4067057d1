// SPDX-License-Identifier: MPL-2.0
#include "core/server/event_parts.h"

#include <catch2/catch.hpp>

#include <set>

#include "core/server/proposals.h"
#include "tests/support/builders.h"

using namespace core;

TEST_CASE("the evaluations of thousands of nodes fit into the log in parts", "[server]") {
  model::NodeStatusChanged lost;
  for (std::uint64_t node = 0; node < 2000; ++node) {
    lost.nodes.emplace_back().node = {test::uuid(node)};
    for (std::uint64_t job = 0; job < node % 60; ++job) {
      auto& eval = lost.evals.emplace_back();
      eval.id = {test::uuid(lost.evals.size())};
      eval.node_id = lost.nodes.back().node;
      eval.status_description = std::string(100, 'x');
    }
  }
  const bool with_nodes = GENERATE(false, true);
  const auto whole = with_nodes ? model::Event(lost) : model::Event(model::EvalsUpdated{lost.evals});
  server::Proposals proposals;
  REQUIRE(proposals.add(whole, {}, {}).error().code == Errc::too_large);

  std::set<NodeId> nodes;
  std::set<EvalId> evals;
  for (const auto& part : server::in_parts(whole)) {
    REQUIRE(proposals.add(part, {}, {}).ok());
    std::set<NodeId> own;
    const auto* const changed = part.get_if<model::NodeStatusChanged>();
    if (changed != nullptr)
      for (const auto& change : changed->nodes) own.insert(change.node);
    for (const auto& eval : changed != nullptr ? changed->evals : part.as<model::EvalsUpdated>().evals)
      if (!with_nodes || own.contains(eval.node_id)) evals.insert(eval.id);
    nodes.merge(own);
  }
  CHECK(evals.size() == lost.evals.size());
  CHECK(nodes.size() == (with_nodes ? lost.nodes.size() : 0));
}

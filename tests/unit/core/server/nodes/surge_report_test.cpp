// SPDX-License-Identifier: MPL-2.0
// The report that ends the wait of an allocation which runs beside its replacement.
#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

TEST_CASE("a healthy replacement is evaluated, also after others have failed", "[server][surge]") {
  const auto job = test::JobBuilder().share();
  const auto node = test::NodeBuilder(1).share();
  Cluster cluster;
  const auto put = [&](Fact fact) { cluster.apply({{cluster.index().next(), std::move(fact)}}); };
  put(NodeChanged{node});
  put(JobChanged{job});
  const bool surges = GENERATE(false, true);
  const std::uint64_t last = GENERATE(2U, 3U, 4U);
  for (std::uint64_t n = 1; n <= last; ++n) {
    auto alloc = test::AllocBuilder(job, node).id(test::uuid(n)).index(n, n).build();
    alloc.client_status = n == 1 || n == last ? ClientStatus::running : ClientStatus::failed;
    if (n == 1) alloc.desired_transition.surge = surges;
    if (n > 1) alloc.previous_allocation = AllocId{test::uuid(n - 1)};
    put(AllocChanged{std::make_shared<const Allocation>(std::move(alloc))});
  }

  server::UpdateAllocs report;
  report.node = node->id;
  report.secret_id = node->secret_id;
  auto& update = report.allocs.emplace_back();
  update.id = AllocId{test::uuid(last)};
  update.client_status = ClientStatus::running;
  update.health.healthy = true;
  Rng rng(1);
  UuidSeries ids(0);
  const auto view = cluster.snapshot();
  server::Setting setting{.view = *view, .rng = rng, .eval_ids = ids, .now = {}, .region = {}};
  const auto prepared = prepare(std::move(report), setting).value();
  const auto* event = std::get<server::Write>(prepared).event.get_if<AllocsUpdatedByClient>();
  CHECK(event->evals.size() == (surges ? 1U : 0U));
}

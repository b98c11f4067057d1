// SPDX-License-Identifier: MPL-2.0
// What the scheduler would do: /v1/operator/simulate, and /v1/system/rebalance, which can also do it.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/integer.h"
#include "core/server/rebalancing.h"
#include "core/server/simulation.h"

namespace agent::http {
namespace {

core::Result<core::server::Query> rebalance_query(const Call& call) {
  TRY(auto query, call.query(core::server::Ask::rebalancing, ""));
  core::server::RebalancingWish wish;
  if (const auto max = call.request().query.get("max")) {
    const auto number = core::parse_integer<std::uint64_t>(*max);
    if (!number) return core::invalid("max is not a number");
    wish.moves_max = *number;
  }
  query.wish = core::to_compact_json(wish);
  return query;
}

}  // namespace

void simulate(const Call& call) {
  auto query = call.query(core::server::Ask::simulation, "");
  if (!query.ok()) return call.fail(query.error());
  auto wish = body_as<core::server::SimulationWish>(call);
  if (!wish.ok()) return call.fail(wish.error());
  wish->region = call.region();
  wish->now = call.api().streams.loop.wall();
  query->wish = core::to_compact_json(*wish);
  call.read(std::move(*query), "");
}

void plan_rebalance(const Call& call) {
  auto query = rebalance_query(call);
  if (!query.ok()) return call.fail(query.error());
  call.read(std::move(*query), "");
}

// Answers with the moves that were begun.
void apply_rebalance(const Call& call) {
  const auto query = rebalance_query(call);
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(*query, [call](const core::Result<core::server::QueryAnswer>& planned) {
    if (!planned.ok()) return call.fail(planned.error());
    const auto moves = core::from_json<core::server::ProposedMoves>(*planned->json);
    if (!moves.ok()) return call.fail(moves.error());
    core::server::MoveAllocs command;
    for (const auto& move : moves->moves) command.allocs.push_back(move.alloc);
    if (command.allocs.empty()) return call.ok(*planned->json, planned->index);
    call.submit(std::move(command),
                [call, json = planned->json](const core::Result<core::server::Answer>& answer) {
                  answer.ok() ? call.ok(*json, answer->index) : call.fail(answer.error());
                });
  });
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
// Dry runs of the scheduler: /v1/operator/simulate, and /v1/system/rebalance, which can also do it.
#include <algorithm>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/text/integer.h"
#include "core/server/queries/rebalancing.h"
#include "core/server/queries/simulation.h"

namespace agent::http {
namespace {

core::Result<core::server::Query> rebalance_query(const Call& call) {
  core::server::PlanRebalance request;
  if (const auto max = call.request().query.get("max")) {
    const auto number = core::parse_integer<std::uint64_t>(*max);
    if (!number) return core::invalid("the query parameter \"max\" must be a whole number");
    request.moves_max = *number;
  }
  return call.query(request);
}

// Jobs and nodes that the request names need the rights of a plan, or of reading them: the answer tells at
// least whether they exist.
core::Status check_named_objects(const Asker& asker, const core::server::Simulate& request) {
  const auto require = [&](Right right, const std::string& ns) -> core::Status {
    const std::string where = ns.empty() ? "default" : ns;
    if (may(asker, right, where)) return core::ok_status();
    return permission_denied(asker, describe(right, where));
  };
  const bool names_nodes = !request.drain.empty() || !request.remove.empty() || !request.add.empty();
  if (names_nodes) TRY(require(Right::node_read, ""));
  for (const auto& job : request.stop) TRY(require(Right::read_job, job.ns));
  for (const auto& job : request.jobs) TRY(require(Right::plan_job, job.ns));
  return core::ok_status();
}

// These functions return how many entries they have left out.
std::size_t keep_readable(const Asker& asker, core::server::Simulated& result) {
  const auto hidden = [&](const auto& entry) { return !may(asker, Right::read_job, entry.job.ns); };
  if (!may(asker, Right::node_read, ""))
    for (auto& gap : result.unplaced) gap.remedies.clear();  // they describe nodes
  const auto omitted = std::erase_if(result.allocs, hidden) + std::erase_if(result.unplaced, hidden);
  if (!result.losses) return omitted;
  return omitted + std::erase_if(result.losses->jobs, hidden) +
         std::erase_if(result.losses->volumes,
                       [&](const auto& volume) { return !may(asker, Right::host_volume_read, volume.ns); });
}
std::size_t keep_readable(const Asker& asker, core::server::ProposedMoves& result) {
  return std::erase_if(result.moves, [&](const auto& move) { return !may(asker, Right::read_job, move.ns); });
}

// The JSON of a T without what the asker may not read. The member "Omitted" counts those entries, so that a
// partial answer is not taken for the whole.
template <class T>
core::Result<std::string> readable_part(const Asker& asker, const std::string& json) {
  if (asker.free()) return json;
  TRY(auto result, core::from_json<T>(json, {.bytes = json.size()}));
  const auto omitted = keep_readable(asker, result);
  return with_member(core::to_json(result), "Omitted", std::to_string(omitted));
}

template <class T>
void read_readable_part(const Call& call, core::server::Query query) {
  call.gateway().query(std::move(query), [call](const core::Result<core::server::QueryAnswer>& answer) {
    if (!answer.ok()) return call.fail(answer.error());
    auto shown = readable_part<T>(call.asker(), *answer->json);
    shown.ok() ? call.ok(std::move(*shown), *answer) : call.fail(shown.error());
  });
}

}  // namespace

core::Status simulate(const Call& call) {
  TRY(auto request, body_as<core::server::Simulate>(call));
  TRY(check_named_objects(call.asker(), request));
  request.region = call.region();
  request.now = call.api().streams.loop.wall();
  TRY(auto query, call.query(std::move(request)));
  read_readable_part<core::server::Simulated>(call, std::move(query));
  return core::ok_status();
}

core::Status plan_rebalance(const Call& call) {
  TRY(auto query, rebalance_query(call));
  read_readable_part<core::server::ProposedMoves>(call, std::move(query));
  return core::ok_status();
}

// Answers with the moves that were begun.
core::Status apply_rebalance(const Call& call) {
  TRY(const auto query, rebalance_query(call));
  call.gateway().query(query, [call](const core::Result<core::server::QueryAnswer>& planned) {
    if (!planned.ok()) return call.fail(planned.error());
    const auto moves = core::from_json<core::server::ProposedMoves>(*planned->json);
    if (!moves.ok()) return call.fail(moves.error());
    core::server::MoveAllocs command;
    for (const auto& move : moves->moves) command.allocs.push_back(move.alloc);
    const auto shown = readable_part<core::server::ProposedMoves>(call.asker(), *planned->json);
    if (!shown.ok()) return call.fail(shown.error());
    if (command.allocs.empty()) return call.ok(*shown, planned->index);
    call.submit(std::move(command), [call, json = *shown](const core::Result<core::server::Answer>& answer) {
      answer.ok() ? call.ok(json, answer->index) : call.fail(answer.error());
    });
  });
  return core::ok_status();
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/rebalancing.h"

#include "core/base/limits.h"
#include "core/sched/rebalance.h"
#include "core/sched/scheduler.h"
#include "core/server/queries/view_answers.h"

namespace core::server {

Result<QueryAnswer> view_answer(const model::StateView& view, const PlanRebalance& request, const Query&) {
  if (request.moves_max == 0 || request.moves_max > limits::kRebalanceMovesMax)
    return invalid("MaxMoves must be between 1 and " + std::to_string(limits::kRebalanceMovesMax));
  Rng rng(1);  // the same question gets the same answer
  const auto config = model::scheduler_config(view, model::default_scheduler_config());
  ProposedMoves out;
  for (const auto& move : sched::rebalance(view, request.moves_max, sched::options_of(config), rng)) {
    const auto& alloc = *move.alloc;
    out.moves.push_back({.alloc = alloc.id,
                         .ns = alloc.ns,
                         .job_id = alloc.job_id,
                         .group = alloc.task_group,
                         .name = alloc.name,
                         .why = move.why,
                         .from = alloc.node_id,
                         .to = move.to->id,
                         .from_name = alloc.node_name,
                         .to_name = move.to->name,
                         .parts_replicas = move.parts_replicas});
  }
  QueryAnswer answer;
  answer.json = std::make_shared<const std::string>(core::to_json(out));
  answer.index = view.index();
  return answer;
}

}  // namespace core::server

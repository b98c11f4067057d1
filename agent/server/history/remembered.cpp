// SPDX-License-Identifier: MPL-2.0
#include "agent/server/history/remembered.h"

#include <memory>
#include <string>
#include <utility>

#include "core/base/json_text.h"
#include "core/server/queries/view_answers.h"
#include "store/state/read/from_view.h"

namespace agent::server {
namespace {

core::server::QueryAnswer remembered_at(core::Index index, std::string json) {
  return {.json = std::make_shared<const std::string>(core::json::with_controls_escaped(std::move(json))),
          .index = index,
          .next_token = {}};
}

// Not allocations: their rows show the job with the status that is stored with its version.
std::optional<core::server::QueryAnswer> remembered_object(const core::model::StateView& view,
                                                           const core::server::Query& query) {
  namespace cs = core::server;
  if (query.info().source != cs::ReadFrom::row || query.shape != core::model::Shape::current)
    return std::nullopt;
  const std::string id(query.id());
  if (const auto job = query.is<cs::GetJob>() ? view.job({query.ns, {id}}) : nullptr)
    return remembered_at(job->modify_index, core::model::job_to_api(*job));
  if (const auto node = query.is<cs::GetNode>() ? view.node({id}) : nullptr)
    return remembered_at(node->modify_index, core::model::node_to_api(*node));
  if (const auto summary = query.is<cs::GetJobSummary>() ? view.summary({query.ns, {id}}) : nullptr)
    return remembered_at(summary->modify_index, core::to_json(*summary));
  if (const auto eval = query.is<cs::GetEval>() ? view.eval({id}) : nullptr)
    return remembered_at(eval->modify_index, core::model::eval_to_api(*eval));
  return std::nullopt;
}

core::Result<core::server::QueryAnswer> remembered_list(const core::model::StateView& view,
                                                        const core::server::Query& query) {
  TRY(auto list, store::state::answer_from_view(view, query));
  auto out = remembered_at(list.index, std::move(list.json));
  if (!list.found) out.json = nullptr;
  out.next_token = std::move(list.next_token);
  return out;
}

}  // namespace

std::optional<core::Result<core::server::QueryAnswer>> answer_from_memory(const core::model::StateView& view,
                                                                          const core::server::Query& query) {
  using core::server::ReadFrom;
  const auto source = query.info().source;
  if (source == ReadFrom::view || source == ReadFrom::child) return core::server::view_answer(view, query);
  if (store::state::view_can_answer(query)) return remembered_list(view, query);
  if (auto object = remembered_object(view, query))
    return core::Result<core::server::QueryAnswer>(std::move(*object));
  return std::nullopt;
}

}  // namespace agent::server

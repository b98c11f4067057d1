// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/eval.h"

namespace core::model {
namespace {

// v0.1.2 clients that wait for an evaluation stop only at a status that they know.
EvalStatus v0_1_2_status(EvalStatus status) {
  if (status == EvalStatus::blocked) return EvalStatus::complete;
  if (status == EvalStatus::canceled) return EvalStatus::failed;
  return status;
}

}  // namespace

std::string failure_text(const AllocMetric& metric) {
  std::string why = metric.nodes_evaluated == 0 ? "no node is ready" : "";
  const auto add = [&why](const std::string& reason, std::int64_t nodes) {
    why.append(why.empty() ? "" : ", ") +=
        reason + " on " + std::to_string(nodes) + (nodes == 1 ? " node" : " nodes");
  };
  for (const auto& [reason, nodes] : metric.constraint_filtered)
    add("constraint " + quoted(reason) + " fails", nodes);
  for (const auto& [resource, nodes] : metric.dimension_exhausted) add(resource + " exhausted", nodes);
  return why;
}

std::string eval_to_api(const Evaluation& eval, Shape shape) {
  json::Writer w;
  const auto status = shape == Shape::current ? eval.status : v0_1_2_status(eval.status);
  if (status == eval.status) {
    encode(w, eval, Zeros::omit);
  } else {
    auto shown = eval;
    shown.status = status;
    encode(w, shown, Zeros::omit);
  }
  return w.take();
}

}  // namespace core::model

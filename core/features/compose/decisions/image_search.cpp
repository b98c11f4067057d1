// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/image_search.h"

namespace core::compose {
namespace {

constexpr int kLookupNodesTried = 5;

}  // namespace

std::optional<Result<model::ImageLookupState>> ImageSearch::take(
    const Result<model::ImageLookupState>& answer) {
  if (answer.ok() && answer->error.empty()) return answer;
  if (!first_)
    first_ = answer.ok() ? Error{Errc::rejected, "node " + answer->node_name + ": " + answer->error}
                         : answer.error();
  if (asked_.nodes.size() < 2 || ++tries_ == kLookupNodesTried)
    return Result<model::ImageLookupState>(*first_);
  std::erase(asked_.nodes, answer.ok() ? answer->node : NodeId(asked_.nodes.front()));
  return std::nullopt;
}

}  // namespace core::compose

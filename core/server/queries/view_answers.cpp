// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/view_answers.h"

namespace core::server {

Result<QueryAnswer> view_answer(const model::StateView& view, const Query& query) {
  if (const auto* other = query.request.get_if<FeatureQuery>())
    return other->row().answer(view, other->value(), query);
  return query.request.visit([&](const auto& request) -> Result<QueryAnswer> {
    if constexpr (requires { view_answer(view, request, query); })
      return view_answer(view, request, query);
    else
      return Error{Errc::unsupported, "query " + quoted(query.info().name) + " is not answered from memory"};
  });
}

}  // namespace core::server

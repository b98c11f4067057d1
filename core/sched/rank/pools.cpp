// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/pools.h"

#include <algorithm>

#include "core/sched/rules/text.h"

namespace core::sched {

SelectOptions options_in_pool(SelectOptions options, const model::StateView& view, const std::string& pool) {
  const auto own = model::scheduling_of(view, pool);
  if (!own.algorithm.empty())
    options.algorithm = own.algorithm == "spread" ? Algorithm::spread : Algorithm::binpack;
  options.memory_max = own.memory_oversubscription.value_or(options.memory_max);
  return options;
}

bool may_use_pool(const model::NamespacePools& pools, const std::string& pool) {
  const auto is_in = [&](const std::vector<std::string>& patterns) {
    return std::any_of(patterns.begin(), patterns.end(),
                       [&](const std::string& pattern) { return glob_match(pattern, pool); });
  };
  if (pool == pools.default_pool) return true;
  if (pools.allowed) return is_in(*pools.allowed);
  // The pool "all" has the nodes of the denied pools too.
  return !is_in(pools.denied) && (pools.denied.empty() || pool != model::kAllPools);
}

}  // namespace core::sched

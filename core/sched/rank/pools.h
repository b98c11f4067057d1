// SPDX-License-Identifier: MPL-2.0
// Applies the settings of node pools to jobs.
#pragma once

#include <string>

#include "core/model/settings/pool_settings.h"
#include "core/sched/rank/select.h"

namespace core::sched {

// The cluster's options, but for what the pool sets itself.
SelectOptions options_in_pool(SelectOptions options, const model::StateView& view, const std::string& pool);

// Whether jobs of a namespace with these settings may run in the pool.
bool may_use_pool(const model::NamespacePools& pools, const std::string& pool);

}  // namespace core::sched

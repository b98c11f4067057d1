// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/node_pool.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/model/settings/pool_settings.h"

namespace core::model {
namespace {

bool is_pool_name(std::string_view name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  return !name.empty() && name.size() <= limits::kPoolNameMax && std::all_of(name.begin(), name.end(), fits);
}

NodePool pool_called(std::string_view name, const char* description) {
  NodePool out;
  out.name = name;
  out.description = description;
  return out;
}

}  // namespace

Status validate(const NodePool& pool) {
  const auto refuse = [&](const std::string& why) {
    return Error{Errc::rejected, "invalid node pool " + quoted(pool.name) + ": " + why};
  };
  if (is_built_in_pool(pool.name))
    return Error{Errc::rejected, "modifying node pool " + quoted(pool.name) + " is not allowed"};
  if (!is_pool_name(pool.name))
    return refuse("invalid name " + quoted(pool.name) + ", must match regex ^[a-zA-Z0-9-_]{1,128}$");
  if (pool.description.size() > limits::kPoolDescriptionMax)
    return refuse("description longer than " + std::to_string(limits::kPoolDescriptionMax));
  if (const auto scheduling = scheduling_of(pool); !scheduling.ok())
    return refuse("scheduler configuration: " + scheduling.error().detail);
  return Unit{};
}

Status check_pool(const Job& job, const RecordPtr& pool) {
  if (pool || is_built_in_pool(job.node_pool)) return Unit{};
  return Error{Errc::rejected,
               "job " + quoted(job.id.text) + " is in nonexistent node pool " + quoted(job.node_pool)};
}

std::array<NodePool, 2> built_in_pools() {
  return {pool_called(kDefaultPool, "Default node pool."),
          pool_called(kAllPools, "Node pool with all nodes in the cluster.")};
}

}  // namespace core::model

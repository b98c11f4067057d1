// SPDX-License-Identifier: MPL-2.0
// The cluster id that a server reports before it has a cluster.
#pragma once

#include <string_view>

namespace core::server {

// In ClusterStatus::cluster_id. Clients of feature level 2 accept every server whose id is empty, and would
// then join the empty cluster that it begins. They refuse this id like that of any other cluster.
inline constexpr std::string_view kNoClusterYet = "(none yet)";

}  // namespace core::server

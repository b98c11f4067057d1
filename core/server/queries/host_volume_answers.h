// SPDX-License-Identifier: MPL-2.0
// Queries about host volumes that are made by command, and the claims on them. Answered from the state in
// memory, on a separate thread.
#pragma once

#include <string>

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

// Query::wish of Ask::host_volumes.
struct HostVolumesWish {
  std::string node, node_pool;  // only volumes there; `node` is a prefix of ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &HostVolumesWish::node);
    visit("NodePool", &HostVolumesWish::node_pool);
  }
};
// The prefix is of ids or names.
Result<QueryAnswer> host_volume_list(const model::StateView& view, const Query& query);
Result<QueryAnswer> host_volume_read(const model::StateView& view, const Query& query);

// Query::wish of Ask::volume_claims.
struct VolumeClaimsWish {
  std::string job, task_group, volume_name;  // only their claims
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &VolumeClaimsWish::job);
    visit("TaskGroup", &VolumeClaimsWish::task_group);
    visit("VolumeName", &VolumeClaimsWish::volume_name);
  }
};
Result<QueryAnswer> volume_claim_list(const model::StateView& view, const Query& query);

}  // namespace core::server

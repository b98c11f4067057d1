// SPDX-License-Identifier: MPL-2.0
// Node pools: sets of nodes that are reserved for jobs that name the pool. A node is in one pool; a job runs
// in one pool, or in "all".
#pragma once

#include <map>
#include <string>

#include "core/model/job/job.h"
#include "core/model/node/node.h"
#include "core/model/record.h"

namespace core::model {

inline constexpr std::string_view kDefaultPool = "default";
inline constexpr std::string_view kAllPools = "all";

struct NodePool {
  static constexpr RecordKind kKind = RecordKind::node_pool;
  std::string name, description;
  std::map<std::string, std::string> meta;
  json::Raw scheduler;  // for features of Nomad Enterprise: null
  std::string hash;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &NodePool::name);
    visit("Description", &NodePool::description);
    visit("Meta", &NodePool::meta);
    visit("SchedulerConfiguration", &NodePool::scheduler);
    visit("Hash", &NodePool::hash);
  }
  std::string_view record_name() const { return name; }
};

inline bool is_built_in_pool(std::string_view name) { return name == kDefaultPool || name == kAllPools; }
// Errc::rejected, with Nomad's text.
Status validate(const NodePool& pool);
// Whether the job may use its pool; `pool` is null if the pool does not exist.
Status check_pool(const Job& job, const RecordPtr& pool);
// The pools "default" and "all", which always exist.
std::array<NodePool, 2> built_in_pools();
// Whether the node is in the job's pool.
inline bool in_pool(const Job& job, std::string_view pool_of_node) {
  return job.node_pool == kAllPools || job.node_pool == pool_of_node;
}
inline bool in_pool(const Job& job, const Node& node) { return in_pool(job, node.node_pool); }

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// The parts of the state that a blocking query can watch.
#pragma once

#include <cstdint>
#include <string>

#include "core/model/job/job.h"

namespace core::server {

// The changes that blocking queries wait for: any change to one kind of object, or to one object, or to the
// allocations and evaluations that belong to one.
enum class Topic : std::uint8_t {
  nodes,
  node,
  jobs,
  job,
  evals,
  eval,
  allocs,
  alloc,
  node_allocs,
  assignment,  // of a node: what the servers change of its allocations, and its host volumes
  job_allocs,
  job_evals,
  eval_allocs,
  services,
  service,  // by namespace and name, as jobs
  records,
  deployments,
  deployment,
  job_deployments,
  deployment_allocs,
  variables,
  variable,  // by namespace and path, likewise
  root_keys,
  names,     // of the cluster network: core/features/network/server/directory.h
  ingress,   // its records, and the jobs, allocations and services that it routes to
  health,    // the stored verdict on any job
  statuses,  // any change to a job or an allocation
  anything
};
struct WatchKey {
  Topic topic = Topic::nodes;
  std::string id;  // empty for whole tables; "<namespace>\n<id>" for jobs
  friend auto operator<=>(const WatchKey&, const WatchKey&) = default;
};
std::string watch_id(const model::JobKey& job);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The ways in which the servers and the nodes treat some jobs differently from Nomad. They apply to jobs that
// were made of Compose files, and follow Docker Compose.
//
// A job states them only by keys of its meta, which all releases store and send. So they are derived on each
// access, and are also right for a copy of a job whose meta has been changed.
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// A key of the job's meta, with the project's name.
inline constexpr const char* kProjectMeta = "compose_project";
// A further key for the job of `compose run`, with the service's name.
inline constexpr const char* kOneOffMeta = "compose_run";
// A key of a task's meta, with its compose::ServiceImage as JSON, or "unknown".
inline constexpr const char* kImageMeta = "compose_image";
// A key of a task's meta: a JSON list of paths of the node, which none of its writable mounts may lead to,
// into or above. Only the node can tell that, because of links. Nodes of 0.6 ignore it.
inline constexpr const char* kProtectedPathsMeta = "protected_paths";

// Unless a node sets max_kill_timeout. The move of a volume waits 15 minutes for a task to stop.
inline constexpr Duration kGracePeriodMax = 10min;

// All are false for an ordinary job.
struct JobProperties {
  // The algorithm "spread" also keeps different groups of the job apart.
  bool spreads_groups = false;
  // An instance with published ports waits for the reboot of its node, and is not replaced at once.
  bool awaits_reboot = false;
  // A host volume that is created for one instance belongs to it (core/model/volume/instance_volumes.h).
  bool has_instance_volumes = false;

  // An unhealthy group holds up only the groups that depend on it. The deployment fails after the others.
  bool deploys_groups_independently = false;
  // The failure of a group whose completion others wait for fails the deployment, even after it was healthy.
  bool fails_with_awaited_group = false;
  // An allocation that its deployment has judged unhealthy counts as up once its checks pass.
  bool recovers_from_unhealthy = false;

  // A node keeps a task's container between runs (core/model/alloc/kept_container.h).
  bool keeps_containers = false;
  // Each replica also has the name PROJECT-GROUP-N in the cluster network.
  bool names_replicas = false;
  // kill_timeout is capped by kGracePeriodMax, and not by the default of max_kill_timeout.
  bool has_long_grace_period = false;
  // In the cluster network, the loopback address of Docker's embedded DNS server answers.
  bool has_loopback_resolver = false;

  // A task that may have begun is not started again after it was interrupted, or its node was lost.
  bool runs_at_most_once = false;
  // A node attaches to the container for its output, and does not read the engine's log.
  bool attaches_to_output = false;

  friend bool operator==(const JobProperties&, const JobProperties&) = default;
};

// Looks up two keys. A loop over nodes should ask once, before it begins.
JobProperties properties_of(const Job& job);

// False for the tasks of ordinary jobs, and for those that release 0.4 has made of Compose services.
inline bool has_pinned_image(const Task& task) { return task.meta.contains(kImageMeta); }

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/properties.h"

namespace core::model {

JobProperties properties_of(const Job& job) {
  if (job.meta.empty()) return {};
  const bool from_compose = job.meta.contains(kProjectMeta), one_off = job.meta.contains(kOneOffMeta);
  const bool project = from_compose && !one_off;
  // The runs of a scheduled service have the key too, but they have a parent.
  const bool run_by_user = one_off && job.parent_id.empty();
  return {.spreads_groups = project,
          .awaits_reboot = project,
          .has_instance_volumes = project,
          .deploys_groups_independently = project,
          .fails_with_awaited_group = project,
          .recovers_from_unhealthy = project,
          .keeps_containers = project,
          .names_replicas = project,
          .has_long_grace_period = from_compose,
          .has_loopback_resolver = from_compose,
          .runs_at_most_once = run_by_user,
          .attaches_to_output = run_by_user};
}

}  // namespace core::model

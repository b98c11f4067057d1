// SPDX-License-Identifier: MPL-2.0
// The jobs of a history: one for each way to keep data, and the storage plugin.
#pragma once

#include <array>
#include <string>

#include "core/model/alloc/alloc.h"

namespace sim::fleet {

enum class Service {
  plugin,     // a system job
  migrating,  // an ephemeral disk with `migrate`
  sticky,     // one without
  host,       // a host volume, of which two machines have one; every other edition is sticky
  csi,        // a CSI volume with a single writer
  leased,     // no data, but `stop_on_client_after`
  shared,     // two groups with two host volumes that the job creates
  ingress,    // the jobs of ingress.h, which come and go
  named,      // in the cluster network, if the history has that (groups.h); so it is not among kServices
  backed,  // its volume has backups, if the history has those (volume_backups.h); not among kServices either
  composed,  // a Compose service whose replicas seldom write to their volumes; likewise
};
inline constexpr std::array kServices{Service::plugin, Service::migrating, Service::sticky, Service::host,
                                      Service::csi,    Service::leased,    Service::shared};
inline constexpr const char* kVolume = "data";  // the name of the host volumes and of the CSI volume

core::model::JobKey job_key(Service service);
// Another `edition` replaces the allocations.
core::model::Job job_of(Service service, std::uint64_t edition);
Service service_of(const core::model::Allocation& alloc);

}  // namespace sim::fleet

// SPDX-License-Identifier: MPL-2.0
// The allocations of a played client: which it has to fetch, and what it reports of them when. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/model/alloc/registration.h"
#include "core/model/log/event.h"
#include "core/model/network/ipv4.h"
#include "core/server/rpc/client_api.h"

namespace bench {

// Lifelike clients tell by the beginning of a job's ID whether its group is in the cluster network, and
// whether its check fails after the deployment.
inline constexpr const char* kMeshJobs = "mesh-";
inline constexpr const char* kAilingJobs = "ailing-";

class PlayedTasks {
 public:
  // A lifelike client registers a service for each allocation, which has the name of the job. It reports the
  // service's check, the health for the deployment, and the end of a stopped allocation.
  struct Lifelike {
    std::string ip;
    core::model::Ipv4Range subnet;
  };
  // Without `lifelike`, each allocation is reported once: as running, or as complete if `tasks_end`.
  PlayedTasks(std::optional<Lifelike> lifelike, bool tasks_end)
      : lifelike_(std::move(lifelike)), tasks_end_(tasks_end) {}

  void on_assigned(const core::server::Assignment& assignment, core::Instant now);
  std::vector<core::AllocId> to_fetch() const;
  void on_fetched(const std::vector<core::AllocId>& asked, core::ByteView body, core::Instant now);

  struct Report {
    std::vector<core::model::AllocClientUpdate> allocs;
    std::vector<core::model::ServiceRegistration> services;
    std::vector<std::string> removed_services;
    std::uint64_t healthy = 0;  // how many of `allocs` have become so
  };
  Report take_due(core::Instant now, core::WallTime wall);
  std::optional<core::Instant> next_deadline() const;
  bool has_mesh_groups() const { return mesh_groups_ > 0; }

 private:
  enum class Next { start, pass_check, fail_check, stop, nothing };
  struct Task {
    Next next = Next::start;
    std::string job, address;
    core::WallTime started;
  };
  void advance(const core::AllocId& id, Task& task, core::Instant now, core::WallTime wall, Report& out);

  std::optional<Lifelike> lifelike_;
  bool tasks_end_;
  std::map<core::AllocId, core::Index> known_;
  std::set<core::AllocId> missing_, waiting_;
  std::map<core::AllocId, Task> tasks_;
  std::map<core::AllocId, core::Instant> due_;
  std::uint32_t addresses_given_ = 0, mesh_groups_ = 0;
};

// With the events that a real client has reported by then.
core::model::AllocClientUpdate report_of_running(const core::AllocId& id, core::WallTime started);

}  // namespace bench

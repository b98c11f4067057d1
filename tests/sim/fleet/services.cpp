// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/services.h"

#include <algorithm>

#include "core/model/job/properties.h"
#include "tests/sim/client/allocs.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::string_view, kServices.size()> kJobNames{"plugin", "migrating", "sticky", "host",
                                                                   "csi",    "leased",    "shared"};

void add_storage(Service service, std::uint64_t edition, core::model::TaskGroup& group) {
  if (service == Service::plugin)
    group.tasks[0].csi_plugin_config = std::string(R"({"ID":"disks","Type":"monolith"})");
  if (service == Service::migrating || service == Service::sticky)
    group.ephemeral_disk = {.sticky = true, .migrate = service == Service::migrating};
  if (service == Service::csi) group.volumes[kVolume] = test::csi_volume_request(kVolume);
  if (service != Service::host) return;
  group.volumes[kVolume] = test::host_volume_command(kVolume, std::string(core::model::kOneWriter));
  group.volumes[kVolume].sticky = edition % 2 == 0;
}

// The second group has both volumes, so the first one's move takes all of them along.
void share_volumes(core::model::Job& job) {
  const auto add = [](core::model::TaskGroup& group, const std::string& name) {
    auto& request = group.volumes[name] = test::host_volume_command(name);
    request.name = name;
    request.create.emplace();
  };
  add(job.groups[0], "own-a");
  auto second = job.groups[0];
  second.name = "h";
  add(second, "own-b");
  job.groups.push_back(std::move(second));
}

void add_instance_volumes(core::model::Job& job) {
  job.meta[core::model::kProjectMeta] = job.id.text;
  auto& group = job.groups[0];
  group.count = 2;
  auto& request = group.volumes["image"] = test::host_volume_command("image");
  request.name = "image";
  request.per_alloc = true;
  request.create.emplace();
  auto& mount = group.tasks[0].volume_mounts.emplace_back();
  mount.volume = "image";
  mount.destination = "/image";
  group.tasks[0].driver = "exec";
}

// With so many aliases, some want the same address.
void add_names(core::model::Job& job) {
  job.groups[0].networks.emplace_back().mode = core::model::NetworkMode::cluster;
  auto db = job.groups[0];
  db.name = "db";
  job.groups[0].count = 2;
  auto& segment = job.groups[0].networks[0].segments.emplace_back();
  segment.name = "front";
  for (int i = 0; i < 48; ++i) segment.aliases.push_back("alias-" + std::to_string(i));
  job.groups.push_back(std::move(db));
}

}  // namespace

core::model::JobKey job_key(Service service) {
  if (service == Service::backed) return {"default", {"backed"}};
  if (service == Service::composed) return {"default", {"composed"}};
  if (service == Service::named) return {"default", {"named"}};
  return {"default", core::JobId{std::string(kJobNames.at(static_cast<std::size_t>(service)))}};
}

core::model::Job job_of(Service service, std::uint64_t edition) {
  core::model::Job job;
  job.id = job_key(service).id;
  job.datacenters = {"dc1"};
  job.type = service == Service::plugin ? "system" : "service";
  auto& group = job.groups.emplace_back();
  group.name = "g";
  group.count = service == Service::migrating ? 2 : 1;
  group.restart_policy = {
      .attempts = 1, .interval = 30s, .delay = 1s, .mode = core::model::RestartMode::delay};
  auto& task = group.tasks.emplace_back();
  task.name = client::kMain;
  task.driver = "raw_exec";
  task.config["command"] = core::json::Raw{"\"/bin/true\""};
  task.env["EDITION"] = std::to_string(edition);
  task.kill_timeout = 2s;
  task.resources.emplace();
  task.resources->cpu = 100;
  task.resources->memory_mb = 64;
  add_storage(service, edition, group);
  if (service == Service::plugin) return job;
  group.restart_policy->mode = core::model::RestartMode::fail;
  group.update.emplace();  // no deployments: one that has failed leaves its job as it is
  group.migrate = {.min_healthy_time = 1s, .healthy_deadline = 30s};
  auto& again = group.reschedule_policy.emplace();
  again.delay = 5s;
  again.delay_function = core::model::DelayFunction::constant;
  again.unlimited = true;
  if (service == Service::leased) group.disconnect.emplace().stop_on_client_after = 8s;
  if (service == Service::named) add_names(job);
  if (service == Service::composed) add_instance_volumes(job);
  if (service == Service::shared) share_volumes(job);
  return job;
}

Service service_of(const core::model::Allocation& alloc) {
  if (alloc.ns == core::model::kIngressNamespace) return Service::ingress;
  if (alloc.job_id == job_key(Service::backed).id) return Service::backed;
  if (alloc.job_id == job_key(Service::composed).id) return Service::composed;
  if (alloc.job_id == job_key(Service::named).id) return Service::named;
  return kServices.at(
      static_cast<std::size_t>(std::ranges::find(kJobNames, alloc.job_id.text) - kJobNames.begin()));
}

}  // namespace sim::fleet

// SPDX-License-Identifier: MPL-2.0
// The job of a Compose project with a migration, and the commands that `up`, `up -V` and `down -v` send.
#pragma once

#include "core/features/compose/job/renewal.h"
#include "core/features/compose/server/commands.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/properties.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/volume/own_volumes.h"
#include "tests/support/host_volume_scene.h"

namespace test::project {

inline const core::model::JobKey kShop{"default", {"shop"}};

// "web" waits for "migrate", which waits for "db". Each release changes the first two.
inline core::model::Job job(int release) {
  auto out = JobBuilder("shop")
                 .group("db")
                 .task("db")
                 .group("migrate")
                 .task("migrate")
                 .group("web")
                 .task("web")
                 .build();
  out.meta[core::model::kProjectMeta] = "shop";
  auto &db = out.groups[0], &migrate = out.groups[1], &web = out.groups[2];
  db.volumes["data"] = host_volume_command();
  db.volumes["data"].create.emplace();
  migrate.depends_on = {"db:started"};
  migrate.tasks[0].may_complete = true;
  web.depends_on = {"migrate:complete"};
  migrate.tasks[0].env["RELEASE"] = web.tasks[0].env["RELEASE"] = std::to_string(release);
  for (auto& group : out.groups) {
    auto& update = group.update.emplace();
    update.max_parallel = 1;
    update.min_healthy_time = std::chrono::seconds(1);
    update.healthy_deadline = std::chrono::minutes(5);
  }
  return out;
}

inline core::model::Node node() {
  return NodeBuilder(1)
      .attribute("plugins.host_volume.mkdir.version", "1")
      .attribute(core::model::kLevelAttribute, to_string(core::kOwnLevel))
      .build();
}

inline core::server::BeginProjectOperation command(const core::model::StateView& view, std::string id) {
  const auto stored = view.job(kShop);
  return {.project = kShop,
          .id = std::move(id),
          .by = "ada@laptop",
          .job_modify_index = stored ? stored->job_modify_index : core::Index()};
}

inline std::vector<std::string> volume_ids(const core::model::StateView& view) {
  std::vector<std::string> out;
  for (const auto& volume : core::model::volumes_named(view, "default", "data")) out.push_back(volume.id);
  return out;
}

inline core::server::BeginProjectOperation up(const core::model::StateView& view, std::string id,
                                              int release) {
  auto out = command(view, std::move(id));
  out.jobs.push_back({job(release), true, out.job_modify_index});
  return out;
}

// Renews the volume of "db". REQUIRES: the job is registered.
inline core::server::BeginProjectOperation renew(const core::model::StateView& view, std::string id,
                                                 int release) {
  auto out = command(view, std::move(id));
  auto stopped = *view.job(kShop);
  for (auto& group : stopped.groups) {
    group.count = 0;
    group.meta[core::model::kStoppedMeta] = "1";
    group.meta[core::compose::kRenewingMeta] = "";
    out.work.ending_services.push_back(group.name);
  }
  out.jobs.push_back({std::move(stopped), true, out.job_modify_index});
  out.deferred_jobs.push_back({job(release), true, out.job_modify_index});
  out.work.volumes = volume_ids(view);
  return out;
}

inline core::server::BeginProjectOperation down(const core::model::StateView& view, std::string id) {
  auto out = command(view, std::move(id));
  out.verb = core::model::ProjectVerb::down;
  out.work.stops_job = out.work.purges_job = true;
  out.work.volumes = volume_ids(view);
  return out;
}

// The report of a node whose task is in that state. One that is complete has exited with 0.
inline core::model::AllocClientUpdate report(const core::model::Allocation& alloc,
                                             core::model::ClientStatus status, core::WallTime now) {
  using core::model::TaskStatus;
  core::model::AllocClientUpdate out;
  out.id = alloc.id;
  out.client_status = status;
  auto& task = out.task_states[alloc.task_group];
  task.state = core::model::has_ended(status) ? TaskStatus::dead : TaskStatus::running;
  task.failed = status == core::model::ClientStatus::failed;
  task.started_at = {now};
  out.health.healthy = !task.failed;
  return out;
}

}  // namespace test::project

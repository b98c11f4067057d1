// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/allocs.h"

#include "core/model/job/derived/revisions.h"
#include "core/model/job/service.h"
#include "tests/sim/client/consul.h"
#include "tests/sim/client/registry.h"
#include "tests/sim/client/storage.h"
#include "tests/sim/client/vault.h"

namespace sim::client {
namespace {

constexpr const char* kSidecar = "sidecar";

void add_task(core::model::TaskGroup& group, const char* name, std::optional<core::model::Lifecycle> when) {
  auto& task = group.tasks.emplace_back();
  task.name = name;
  task.driver = "mock_driver";
  task.kill_timeout = kKillTimeout;
  task.lifecycle = std::move(when);
}

core::model::TaskGroup draw_group(core::Rng& rng) {
  core::model::TaskGroup group;
  group.name = "g";
  add_task(group, kMain, std::nullopt);
  group.tasks.back().leader = rng.chance(200);
  if (rng.chance(300)) add_task(group, "before", core::model::Lifecycle{"prestart", false});
  if (rng.chance(300)) add_task(group, kSidecar, core::model::Lifecycle{"prestart", true});
  if (rng.chance(300)) add_task(group, "after", core::model::Lifecycle{"poststop", false});
  auto& restart = group.restart_policy.emplace();
  restart.attempts = rng.between(0, 3);
  restart.interval = 30min;
  restart.delay = rng.jitter(3s);
  restart.mode = "fail";
  return group;
}

void add_template(core::model::Task& task, const char* path, std::string text, const char* mode,
                  core::Rng& rng) {
  auto& file = task.templates.emplace_back();
  file.destination = path;
  file.data = std::move(text);
  file.change_mode = mode;
  file.splay = rng.jitter(2s);
  file.wait = core::model::TemplateWait{rng.jitter(rng.chance(500) ? 1ms : 5s), 20s};
}

void draw_hooks(core::model::Task& task, core::Rng& rng) {
  const auto draw_mode = [&] { return rng.chance(500) ? "restart" : "noop"; };
  if (rng.chance(300)) {
    auto& identity = task.identity.emplace();
    identity.env = identity.file = true;
    identity.ttl = kIdentityTtl;
    identity.change_mode = draw_mode();
  }
  if (rng.chance(300)) task.attachments.push_back({.name = "password", .env = "ATTACHED", .revision = "1"});
  if (rng.chance(300)) task.consul = {"{}"};
  if (rng.chance(400)) add_template(task, kKeyFile, R"({{ key "k" }})", "restart", rng);
  if (!rng.chance(500)) return;
  core::model::VaultAccess access;
  access.change_mode = draw_mode();
  task.vault = {core::to_json(access)};
  if (rng.chance(700))
    add_template(task, kPasswordFile,
                 "{{ with secret \"" + std::string(kCredentials) + "\" }}{{ .Data.password }}{{ end }}",
                 draw_mode(), rng);
}

void draw_services(core::model::Task& task, core::Rng& rng) {
  const auto add = [&](const char* name, const char* provider) -> core::model::Service& {
    auto& service = task.services.emplace_back();
    service.name = name;
    service.provider = provider;
    service.port_label = "http";
    return service;
  };
  if (rng.chance(150)) add(kRefusedService, "consul");
  if (!rng.chance(600)) return;
  auto& service = add("web", rng.chance(500) ? "consul" : "nomad");
  if (!rng.chance(500)) return;
  auto& check = service.checks.emplace_back();
  check.name = rng.chance(300) ? kFailingCheck : "passing";
  check.type = "tcp";
  check.interval = check.timeout = 2s;
  check.check_restart = {R"({"Limit":2,"Grace":1000000000})"};
}

// Some jobs lack the login that others have for the same image.
void draw_image(core::model::Task& task, core::Rng& rng) {
  const auto kind = rng.below(10);
  task.config["image"] = {core::to_json(std::string(kind < 3   ? kFixedImage
                                                    : kind < 6 ? kMovingImage
                                                               : kPrivateImage))};
  task.config["auth"] = {core::to_json(std::string(rng.chance(750) ? kRobot : ""))};
}

void draw_surroundings(core::model::Allocation& alloc, core::model::TaskGroup& group, core::Rng& rng) {
  if (rng.chance(550)) {
    group.tasks.front().driver = rng.chance(550) ? "docker" : "oci";
    draw_image(group.tasks.front(), rng);
  }
  if (rng.chance(300)) alloc.shared.change([](auto& shared) { shared.networks.front().mode = "bridge"; });
  if (rng.chance(400)) {
    auto& volume = group.volumes["data"];
    volume.type = "csi";
    volume.access_mode = "multi-node-multi-writer";
    volume.source = rng.chance(200) ? kTakenVolume : rng.chance(700) ? "shared" : "other";
  }
  if (!rng.chance(150)) return;
  group.ephemeral_disk.emplace().migrate = true;
  alloc.previous_allocation = core::AllocId{"elsewhere"};
}

core::model::Allocation numbered_alloc(std::size_t number, core::WallTime now) {
  core::model::Allocation alloc;
  alloc.id = {"alloc-" + std::to_string(number)};
  alloc.job_id = {"job-" + std::to_string(number)};
  alloc.name = alloc.job_id.text + ".g[0]";
  alloc.task_group = "g";
  alloc.create_index = {number + 1};
  alloc.shared.change([&](auto& shared) {
    auto& port = shared.networks.emplace_back().reserved_ports.emplace_back();
    port.label = "http";
    port.value = 1024 + static_cast<std::int64_t>(number);
  });
  alloc.create_time = now;
  return alloc;
}

}  // namespace

core::model::Allocation draw_plain_service(std::size_t number, core::WallTime now, core::Rng& rng) {
  auto alloc = numbered_alloc(number, now);
  core::model::Job job;
  job.id = alloc.job_id;
  job.type = "service";
  auto& group = job.groups.emplace_back(draw_group(rng));
  if (rng.chance(500)) group.stop_after_client_disconnect = 2s + rng.jitter(20s);
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  return alloc;
}

core::model::Allocation draw_alloc(std::size_t number, core::WallTime now, core::Rng& rng) {
  auto alloc = numbered_alloc(number, now);
  core::model::Job job;
  job.id = alloc.job_id;
  job.type = rng.chance(500) ? "batch" : "service";
  auto& group = job.groups.emplace_back(draw_group(rng));
  if (job.ends()) {
    group.max_run_duration = 100ms + rng.jitter(12s);
  } else {
    alloc.deployment_id = core::DeploymentId{"deployment-" + std::to_string(number)};
    auto& update = group.update.emplace();
    update.max_parallel = 1;
    update.min_healthy_time = 1s + rng.jitter(5s);
    update.healthy_deadline = update.min_healthy_time + rng.jitter(10s);
    draw_hooks(group.tasks.front(), rng);
    draw_services(group.tasks.front(), rng);
    draw_surroundings(alloc, group, rng);
  }
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  return alloc;
}

core::model::Job draw_next_version(const core::model::Allocation& alloc, core::Rng& rng) {
  auto job = *alloc.job;
  auto& task = job.groups.front().tasks.front();
  draw_image(task, rng);
  if (rng.chance(400)) task.config["image"] = {core::to_json(std::string(kMistypedImage))};
  if (!uses_vault(task)) return job;
  task.secrets.push_back({"login", "vault", kCredentials, {}, {}});
  task.config["auth"] = {core::to_json(std::string(kSecretLogin))};
  return job;
}

void edit_mount(core::model::Allocation& alloc) {
  auto job = *alloc.job;
  auto& uses = job.groups.front().tasks.front().attachments;
  if (mounted_revision(alloc).empty())
    uses.push_back({.name = "site", .destination = "/site", .revision = "base"});
  else
    uses.back().revision = core::model::revision_after("base", to_string(alloc.alloc_modify_index));
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
}

std::string mounted_revision(const core::model::Allocation& alloc) {
  const auto revisions = core::model::mounted_revisions(group_of(alloc).tasks.front());
  return revisions.empty() ? "" : revisions.begin()->second;
}

bool is_container(const core::model::Allocation& alloc, const std::string& task) {
  return core::client::task_of(alloc, task)->config.contains("image");
}

std::string option_of(const core::model::Task& task, const char* name) {
  return task.config.contains(name) ? core::from_json<std::string>(task.config.at(name).text).value() : "";
}

bool waits_for_ever(const core::model::Allocation& alloc) {
  const auto& volumes = group_of(alloc).volumes;
  return !volumes.empty() && volumes.begin()->second.source == kTakenVolume;
}

bool runs_for_ever(const core::model::Allocation& alloc, const std::string& task) {
  const bool main = task == kMain || alloc.ns == core::model::kIngressNamespace;
  return task == kSidecar || (main && !alloc.job->ends());
}

}  // namespace sim::client

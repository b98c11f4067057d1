// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/jobs.h"

#include <format>

#include "core/features/compose/stored_env.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/project.h"
#include "core/features/network/model/isolation.h"

namespace core::git {
namespace {

// The driver takes the limit of memory from the order. A small reservation lets a build run on a busy node.
model::Job job_for_order(std::string id, model::JobType type, const std::string& order,
                         std::int64_t memory_mb) {
  model::Task task;
  task.name = kDriver;
  task.driver = kDriver;
  task.config[kOrderOption] = {to_json(order)};
  task.identity.emplace().env = true;
  task.resources.emplace();
  task.resources->cpu = 50;
  task.resources->memory_mb = memory_mb;
  task.log_config = model::LogConfig{2, 5};
  task.kill_signal = "SIGKILL";
  model::TaskGroup group;
  group.name = kDriver;
  auto& network = group.networks.emplace_back();
  network.mode = model::NetworkMode::cluster;
  network.segments.push_back({.name = "alone"});  // no other build can connect
  group.ephemeral_disk = model::EphemeralDisk{.size_mb = 30};
  group.tasks.push_back(std::move(task));
  model::Job job;
  job.id = {std::move(id)};
  job.ns = kNamespace;
  job.type = type;
  job.node_pool = "all";
  job.groups.push_back(std::move(group));
  return job;
}

// The git host may run in the cluster. Its own port for SSH can stay open, unlike that of the nodes' sshd or
// of the ingress, which leads to other services too.
void isolate_from_nodes(model::Job& job, const Source& source) {
  model::isolate(job, kLevel7);
  const auto host = host_of(source.settings.url);
  const auto port = parse_integer<std::uint16_t>(host.substr(host.rfind(':') + 1));
  constexpr std::array kSharedPorts{22, 80, 443};
  if (host.starts_with("ssh://") && port && std::ranges::count(kSharedPorts, *port) == 0)
    job.meta[model::kExemptPortMeta] = std::to_string(*port);
}

// A poll runs no code of the repository, and production's authors reach the nodes with its services anyway.
void close_metadata_service(model::Job& job) {
  model::isolate(job, kLevel6);
  job.meta[model::kReachesNodesMeta] = "true";
}

std::string variables_rule(std::string_view path, std::string_view capabilities) {
  return std::format("  variables {{\n    path {} {{ capabilities = [{}] }}\n  }}\n", quoted(path),
                     capabilities);
}

std::string namespace_rule(std::string_view ns, std::string_view capabilities, std::string_view variables) {
  return std::format("namespace {} {{\n  capabilities = [{}]\n{}}}\n", quoted(ns), capabilities, variables);
}

std::string volume_rule(std::string_view pattern, std::string_view policy) {
  return std::format("host_volume {} {{ policy = {} }}\n", quoted(pattern), quoted(policy));
}

std::string login_rule(const Source& source) {
  return namespace_rule(kNamespace, "", variables_rule("git/" + source.name + "/*", R"("read")"));
}

model::AclPolicy policy_for_job(std::string name, std::string job, std::string rules) {
  return {.name = std::move(name),
          .description = "Written by the leader for `nomad git follow`",
          .rules = std::move(rules),
          .tasks = model::Workload{kNamespace, std::move(job), {}, {}},
          .hash = {}};
}

}  // namespace

model::JobKey job_key(std::string id) { return {kNamespace, {std::move(id)}}; }

model::Job poll_job(const Source& source) {
  const Order order{.source = source.name, .cache = source.cache, .memory_mb = 512};
  auto job = job_for_order(poll_job_id(source.name), model::JobType::service, encode_order(order), 16);
  close_metadata_service(job);
  auto& group = job.groups.front();
  group.restart_policy = model::RestartPolicy{6, 1min, 5s, model::RestartMode::delay};
  group.update.emplace().max_parallel = 0;
  return job;
}

model::Job run_job(const Source& source, const Target& target) {
  ASSERT(!target.runs.empty());
  auto job = job_for_order(run_job_id(source.name, target), model::JobType::batch, target.order, 64);
  target.is_preview() ? isolate_from_nodes(job, source) : close_metadata_service(job);
  if (target.is_preview()) job.priority = kPreviewPriority;
  if (!target.builder.empty()) job.affinities.push_back({"${node.unique.id}", target.builder.text, "=", 100});
  // Only the leader decides whether a commit is tried again.
  auto& group = job.groups.front();
  group.restart_policy = model::RestartPolicy{0, 1h, 15s, model::RestartMode::fail};
  group.reschedule_policy.emplace();
  group.reschedule_policy->attempts = 0;
  group.reschedule_policy->unlimited = false;
  return job;
}

std::string order_in(const model::Job& job) {
  if (job.ns != kNamespace || job.groups.empty() || job.groups.front().tasks.empty()) return {};
  const auto& config = job.groups.front().tasks.front().config;
  const auto found = config.find(kOrderOption);
  if (found == config.end()) return {};
  auto text = from_json<std::string>(found->second.text);
  return text.ok() ? std::move(*text) : "";
}

model::AclPolicy poll_policy(const Source& source) {
  return policy_for_job(poll_policy_name(source.name), poll_job_id(source.name), login_rule(source));
}

model::AclPolicy run_policy(const Source& source, const Target& target) {
  const auto& settings = source.settings;
  // A copy becomes a volume by leaving the trash. No run may register a path of a node as a volume.
  const bool copies = target.is_preview() && settings.previews.copies_data;
  auto rules =
      login_rule(source) + "node { policy = \"read\" }\n" + volume_rule(target.project + "_*", "write");
  rules += namespace_rule(
      target.ns,
      std::string(R"("list-jobs", "read-job", "submit-job", "read-logs", "alloc-lifecycle", )") +
          (copies ? R"("host-volume-create", "host-volume-delete")" : R"("host-volume-create")"),
      variables_rule("compose/" + target.project + "/*", R"("read", "write")"));
  if (target.is_preview())
    rules += namespace_rule(settings.ns, copies ? R"("host-volume-read")" : "",
                            variables_rule(compose::preview_env_variable(source.name), R"("read")"));
  else
    for (const auto& pattern : settings.volumes) rules += volume_rule(pattern, "write");
  return policy_for_job(run_policy_name(target.project), run_job_id(source.name, target), std::move(rules));
}

}  // namespace core::git

// SPDX-License-Identifier: MPL-2.0
// Sets defaults by job type, and rewrites old spellings of v0.1.x job files. A job without an update block
// gets none: core/sched/reconcile/deploying.h decides how its allocations are replaced. An empty node pool
// stays empty until the job is registered: the default depends on the namespace.
#include <array>
#include <utility>

#include "core/base/text/ascii.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/connect/consul_identity.h"

namespace core::model {
namespace {

using Renames = std::array<std::pair<std::string_view, std::string_view>, 8>;

// Node attributes that had another name in v0.1.x.
constexpr Renames kAttributeNames = {{
    {"arch", "cpu.arch"},
    {"hostname", "unique.hostname"},
    {"network.ip-address", "unique.network.ip-address"},
    {"storage.volume", "unique.storage.volume"},
    {"storage.bytestotal", "unique.storage.bytestotal"},
    {"storage.bytesfree", "unique.storage.bytesfree"},
    {"consul.name", "unique.consul.name"},
    {"platform.aws.instance-id", "unique.platform.aws.instance-id"},
}};

std::string modern_attribute(std::string_view name) {
  for (const auto& [old_name, new_name] : kAttributeNames)
    if (name == old_name) return std::string(new_name);
  return std::string(name);
}

// Rewrites "$attr.x" and "${attr.x}" to "${attr.x}" with the current name of x; anything else is unchanged.
std::string modern_target(const std::string& target) {
  std::string_view inner = target;
  if (!inner.starts_with('$')) return target;
  if (inner.starts_with("${") && inner.ends_with('}'))
    inner = inner.substr(2, inner.size() - 3);
  else if (inner.starts_with("${"))
    return target;
  else
    inner.remove_prefix(1);
  constexpr std::string_view kAttr = "attr.", kMeta = "meta.";
  if (inner.starts_with(kAttr)) return "${attr." + modern_attribute(inner.substr(kAttr.size())) + "}";
  if (inner.starts_with(kMeta)) return "${" + std::string(inner) + "}";
  if (inner == "node.id" || inner == "node.unique.id") return "${node.unique.id}";
  if (inner == "node.name" || inner == "node.unique.name") return "${node.unique.name}";
  if (inner == "node.datacenter") return "${node.datacenter}";
  return target;
}

template <class Rule>  // Constraint or Affinity
void canonicalize_rules(std::vector<Rule>& rules) {
  for (auto& rule : rules) {
    rule.ltarget = modern_target(rule.ltarget);
    rule.rtarget = modern_target(rule.rtarget);
    if (rule.operand.empty()) rule.operand = "=";
  }
}

template <class T>
void default_to(std::optional<T>& member, std::type_identity_t<T> value) {
  if (!member) member = std::move(value);
}
template <class T>
void default_to(T& member, T value) {
  if (member == T{}) member = std::move(value);
}

template <class E>
void default_to(Keyword<E>& member, E value) {
  if (member.empty()) member = value;
}

void canonicalize_restart(RestartPolicy& policy, bool batch) {
  default_to(policy.attempts, std::int64_t{batch ? 3 : 2});
  default_to(policy.interval, Duration(batch ? 24h : 30min));
  default_to(policy.delay, Duration(15s));
  default_to(policy.mode, RestartMode::fail);
  // Unset, as in jobs that earlier releases stored: submitting one of those again must change nothing.
  if (policy.render_templates == false) policy.render_templates.reset();
}

// Fills what the task's policy leaves open from its group's policy.
void inherit_restart(std::optional<RestartPolicy>& policy, const RestartPolicy& group) {
  if (!policy) policy.emplace();
  default_to(policy->attempts, *group.attempts);
  default_to(policy->interval, *group.interval);
  default_to(policy->delay, *group.delay);
  default_to(policy->mode, *group.mode);
  default_to(policy->unhealthy_after, group.unhealthy_after);
  if (policy->render_templates.value_or(false) == false && !group.render_templates)
    policy->render_templates.reset();
  if (!policy->render_templates) policy->render_templates = group.render_templates;
}

void canonicalize_reschedule(ReschedulePolicy& policy, bool batch) {
  // `attempts` without `unlimited` means a limit.
  default_to(policy.unlimited, !batch && policy.attempts.value_or(0) == 0);
  default_to(policy.attempts, std::int64_t{batch ? 1 : 0});
  default_to(policy.interval, Duration(batch ? 24h : 0h));
  default_to(policy.delay, Duration(batch ? 5s : 30s));
  default_to(policy.delay_function, batch ? DelayFunction::constant : DelayFunction::exponential);
  default_to(policy.max_delay, Duration(batch ? 0h : 1h));
}

// Whether the update block is complete, so that its zeros are values and not missing ones.
bool is_whole(const UpdateStrategy& update) {
  return !update.health_check.empty() && update.healthy_deadline != Duration{};
}

void canonicalize_update(UpdateStrategy& update, bool whole) {
  default_to(update.stagger, Duration(30s));
  default_to(update.health_check, HealthSource::checks);
  default_to(update.healthy_deadline, Duration(5min));
  if (whole) return;
  default_to(update.min_healthy_time, Duration(10s));
  default_to(update.progress_deadline, Duration(10min));
}

// The job's update block, overridden by the group's; nullopt if neither has any value.
std::optional<UpdateStrategy> merged_update(const UpdateStrategy& job,
                                            const std::optional<UpdateStrategy>& group) {
  UpdateStrategy out = group.value_or(UpdateStrategy{});
  const bool whole = is_whole(group ? *group : job);
  default_to(out.stagger, job.stagger);
  if (out.health_check.empty()) default_to(out.max_parallel, job.max_parallel);
  default_to(out.health_check, job.health_check);
  default_to(out.healthy_deadline, job.healthy_deadline);
  if (!group || !whole) {
    default_to(out.min_healthy_time, job.min_healthy_time);
    default_to(out.progress_deadline, job.progress_deadline);
  }
  default_to(out.auto_revert, job.auto_revert);
  default_to(out.auto_promote, job.auto_promote);
  default_to(out.canary, job.canary);
  if (out == UpdateStrategy{}) return std::nullopt;
  canonicalize_update(out, whole);
  return out;
}

std::string replaced(std::string text, std::string_view what, std::string_view with) {
  for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + with.size()))
    text.replace(at, what.size(), with);
  return text;
}

// `task` is empty for a group's service.
void canonicalize_services(std::vector<Service>& services, const Job& job, const std::string& group,
                           const std::string& task) {
  const auto base = job.name + "-" + group + (task.empty() ? "" : "-" + task);
  for (auto& service : services) {
    default_to(service.name, base);
    service.name = replaced(std::move(service.name), "${JOB}", job.name);
    service.name = replaced(std::move(service.name), "${TASKGROUP}", group);
    service.name = replaced(std::move(service.name), "${GROUP}", group);
    service.name = replaced(std::move(service.name), "${TASK}", task);
    service.name = replaced(std::move(service.name), "${BASE}", base);
    default_to(service.address_mode, AddressMode::automatic);
    for (auto& check : service.checks) default_to(check.name, "service: \"" + service.name + "\" check");
    mark_guards(service);
    for (auto& block : service.ingress) {
      block.host = ascii::lower(block.host);
      block.redirect = ascii::lower(block.redirect);
      while (block.path.ends_with('/')) block.path.pop_back();
    }
  }
}

// v0.1.x jobs request disk space per task; now the group has it.
void canonicalize_resources(Task& task, EphemeralDisk& disk) {
  if (!task.resources) task.resources.emplace();
  auto& resources = *task.resources;
  if (resources.cores == 0) default_to(resources.cpu, std::int64_t{100});
  default_to(resources.memory_mb, std::int64_t{300});
  disk.size_mb += std::exchange(resources.disk_mb, 0);
}

void canonicalize_template(Template& wanted) {
  const Template usual;
  default_to(wanted.change_mode, usual.change_mode);
  default_to(wanted.perms, usual.perms);
  default_to(wanted.left_delimiter, usual.left_delimiter);
  default_to(wanted.right_delimiter, usual.right_delimiter);
  wanted.change_mode = ascii::lower(wanted.change_mode.text());
  for (auto& c : wanted.change_signal) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  if (wanted.change_mode == ChangeMode::signal) default_to(wanted.change_signal, std::string("SIGHUP"));
}

void canonicalize_artifacts(std::vector<Artifact>& artifacts) {
  for (auto& artifact : artifacts) {
    default_to(artifact.mode, ArtifactMode::any);
    const auto source = artifact.source.substr(0, artifact.source.find('?'));
    default_to(artifact.destination,
               "local/" + (artifact.mode == ArtifactMode::file ? source.substr(source.rfind('/') + 1) : ""));
  }
}

void canonicalize_task(Task& task, TaskGroup& group, const Job& job) {
  canonicalize_rules(task.constraints);
  canonicalize_rules(task.affinities);
  canonicalize_resources(task, *group.ephemeral_disk);
  inherit_restart(task.restart_policy, *group.restart_policy);
  default_to(task.log_config, LogConfig{});
  if (task.identity) default_to(task.identity->name, std::string(kDefaultIdentity));
  for (auto& wanted : task.templates) canonicalize_template(wanted);
  canonicalize_services(task.services, job, group.name, task.name);
  canonicalize_artifacts(task.artifacts);
  for (auto& mount : task.volume_mounts) default_to(mount.propagation_mode, Propagation::isolated);
  if (task.identity) default_to(task.identity->name, std::string(kDefaultIdentity));
}

std::int64_t default_count(const json::Raw& scaling) {
  if (scaling.text.empty()) return 1;
  const auto document = json::parse(scaling.text);
  if (!document.ok() || document->root().kind() != json::Kind::object) return 1;
  const auto minimum = document->root().find("Min");
  if (!minimum.present || minimum.value.kind() != json::Kind::number) return 1;
  const auto count = minimum.value.int64();
  return count.ok() ? *count : 1;
}

// The proxies know only the built-in catalogue, and need a moment to learn that an instance leaves.
void canonicalize_ingress(TaskGroup& group) {
  if (!has_ingress_block(group)) return;
  for (auto& service : group.services) default_to(service.provider, std::string("nomad"));
  for (auto& task : group.tasks)
    for (auto& service : task.services) default_to(service.provider, std::string("nomad"));
  if (!group.shutdown_delay) group.shutdown_delay = 5s;
}

void canonicalize_group(TaskGroup& group, const Job& job) {
  const bool service = job.type == JobType::service && !group.every_node;
  default_to(group.count, default_count(group.scaling));
  canonicalize_rules(group.constraints);
  canonicalize_rules(group.affinities);
  group.update = merged_update(job.update, group.update);
  if (service) default_to(group.migrate, MigrateStrategy{});
  if (!group.restart_policy) group.restart_policy.emplace();
  canonicalize_restart(*group.restart_policy, job.ends());
  if (!group.reschedule_policy && !job.everywhere(group)) group.reschedule_policy.emplace();
  if (group.reschedule_policy) canonicalize_reschedule(*group.reschedule_policy, job.ends());
  default_to(group.ephemeral_disk, EphemeralDisk{});
  default_to(group.consul.text, std::string(kNoConsulBlock));
  canonicalize_services(group.services, job, group.name, "");
  canonicalize_ingress(group);
  for (auto& [name, volume] : group.volumes) default_to(volume.name, name);
  for (auto& task : group.tasks)
    for (const auto* inherited : {&std::as_const(group).secrets, &job.secrets})
      task.secrets.insert(task.secrets.end(), inherited->begin(), inherited->end());
  group.secrets.clear();
  add_proxies(group);
  for (auto& task : group.tasks) canonicalize_task(task, group, job);
}

}  // namespace

void canonicalize(Job& job, std::string_view region) {
  default_to(job.region, std::string(region));
  default_to(job.ns, std::string("default"));
  default_to(job.type, JobType::service);
  default_to(job.name, job.id.text);
  default_to(job.datacenters, std::vector<std::string>{"*"});  // all datacenters
  job.consul_token.clear();
  job.vault_token.clear();
  if (job.periodic) {
    default_to(job.periodic->spec_type, std::string("cron"));
    default_to(job.periodic->time_zone, std::string("UTC"));
  }
  if (job.parameterized) default_to(job.parameterized->payload, std::string("optional"));
  canonicalize_rules(job.constraints);
  canonicalize_rules(job.affinities);
  for (auto& group : job.groups) canonicalize_group(group, job);
  job.secrets.clear();
  // The groups have the whole update block now; the job only keeps the members that v0.1.x clients read.
  UpdateStrategy kept;
  kept.stagger = job.update.stagger;
  kept.max_parallel = job.update.max_parallel;
  if (kept.max_parallel != 0) default_to(kept.stagger, Duration(30s));
  job.update = kept;
}

}  // namespace core::model

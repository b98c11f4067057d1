// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/previews/check.h"

#include <algorithm>

#include "core/base/limits/git.h"
#include "core/base/text/integer.h"
#include "core/features/git/model/names.h"
#include "core/features/ingress/release_policy.h"
#include "core/features/network/model/isolation.h"
#include "core/model/job/containers.h"

namespace core::git {
namespace {

constexpr std::string_view kPreviewOptions[] = {"image",
                                                "force_pull",
                                                "entrypoint",
                                                "command",
                                                "args",
                                                "work_dir",
                                                "tty",
                                                "interactive",
                                                "init",
                                                "group_add",
                                                "labels",
                                                "healthchecks",
                                                "readonly_rootfs",
                                                "cap_drop",
                                                "sysctl",
                                                "extra_hosts",
                                                "tmpfs",
                                                "shm_size",
                                                "ulimit",
                                                "pids_limit",
                                                "oom_score_adj",
                                                "cpu_cfs_quota",
                                                "cpu_cfs_period",
                                                "memory_hard_limit"};

Error denied_to_preview(const std::string& what) { return {Errc::rejected, "a preview cannot have " + what}; }

bool is_tmpfs_mount(json::Value mount) {
  const auto type = mount.kind() == json::Kind::object ? mount.find("type") : json::Value::Found{};
  return type.present && type.value.kind() == json::Kind::string && type.value.string() == "tmpfs";
}

bool is_harmless_security_option(json::Value option) {
  return option.kind() == json::Kind::string && option.string().starts_with("no-new-privileges");
}

bool holds_for_all(const json::Raw& list, bool (*holds)(json::Value)) {
  const auto parsed = json::parse(list.text);
  if (!parsed.ok()) return false;
  const auto root = parsed->root();
  if (root.kind() != json::Kind::array) return holds(root);
  for (std::size_t i = 0; i < root.size(); ++i)
    if (!holds(root.element(i))) return false;
  return true;
}

bool is_preview_option(const std::string& name, const json::Raw& value) {
  if (name == "mount") return holds_for_all(value, is_tmpfs_mount);
  if (name == "security_opt") return holds_for_all(value, is_harmless_security_option);
  return std::ranges::count(kPreviewOptions, name) > 0;
}

bool is_preview_host(const std::string& host, const PreviewRules& rules) {
  for (std::size_t i = 0; i < limits::kPreviewHostsMax; ++i)
    if (host == preview_host(rules, i)) return true;
  return false;
}

Status check_preview_service(const model::Service& service, const PreviewRules& rules) {
  if (service.provider != "nomad") return denied_to_preview("a service outside the cluster's catalogue");
  for (const auto* tags : {&service.tags, &service.canary_tags})
    for (const auto& tag : *tags)
      if (!tag.starts_with(ingress::kReleaseTags)) return denied_to_preview("the tag " + quoted(tag));
  for (const auto& route : service.ingress) {
    if (route.tcp_port != 0) return denied_to_preview("a tcp_port");
    if (!is_preview_host(route.host, rules)) return denied_to_preview("the domain " + quoted(route.host));
    if (!rules.login.empty() && route.basic_auth != std::vector{rules.login})
      return denied_to_preview("a route without the password of previews");
  }
  return ok_status();
}

Status check_preview_task(const model::Task& task, const PreviewRules& rules) {
  if (!model::is_container_driver(task.driver)) return denied_to_preview("the driver " + quoted(task.driver));
  for (const auto& [name, value] : task.config)
    if (!is_preview_option(name, value)) return denied_to_preview("the option " + quoted(name));
  const auto limit = task.config.find("memory_hard_limit");
  const auto mb =
      limit == task.config.end() ? std::nullopt : parse_integer<std::uint64_t>(limit->second.text);
  if (!mb || *mb == 0 || *mb > rules.memory_mb)
    return denied_to_preview("a container with over " + std::to_string(rules.memory_mb) + " MB of memory");
  if (!task.templates.empty() || !task.artifacts.empty() || !task.secrets.empty() || task.identity ||
      !task.identities.empty())
    return denied_to_preview("templates, artifacts, secrets of the cluster or identities");
  if (task.resources && (!task.resources->networks.empty() || task.resources->devices.given()))
    return denied_to_preview("ports or devices of a node");
  for (const auto& service : task.services) TRY(check_preview_service(service, rules));
  return ok_status();
}

Status check_preview_group(const model::TaskGroup& group, const std::string& project,
                           const PreviewRules& rules) {
  if (group.networks.size() != 1 ||
      !group.networks.front().mode.is(model::NetworkMode::cluster, model::NetworkMode::none))
    return denied_to_preview("another network than the cluster's");
  const auto& network = group.networks.front();
  if (!network.reserved_ports.empty() || !network.dynamic_ports.empty())
    return denied_to_preview("published ports");
  if (group.every_node || group.count.value_or(1) > 1)
    return denied_to_preview("several instances of a service");
  for (const auto& [label, volume] : group.volumes) {
    if (!volume.create || !volume.source.starts_with(project + "_") || volume.create->plugin_id != "mkdir")
      return denied_to_preview("the volume " + quoted(volume.source));
    if (volume.create->backup || volume.create->standby || volume.create->snapshots)
      return denied_to_preview("backups, standbys or snapshots");
  }
  for (const auto& service : group.services) TRY(check_preview_service(service, rules));
  for (const auto& task : group.tasks) TRY(check_preview_task(task, rules));
  return ok_status();
}

}  // namespace

Status check_preview_job(const model::Job& job, const std::string& project, const PreviewRules& rules) {
  if (job.starts_others() || job.everywhere()) return denied_to_preview("schedules or system jobs");
  if (!model::is_isolated(job) || std::ranges::count(job.constraints, model::heeds_metadata_key()) == 0)
    return denied_to_preview("a way to a cloud's metadata service");
  if (model::reaches_nodes(job) || job.meta.contains(model::kExemptPortMeta))
    return denied_to_preview("a way to a port of the nodes");
  for (const auto& group : job.groups)
    if (const auto checked = check_preview_group(group, project, rules); !checked.ok())
      return within("group " + quoted(group.name), checked.error());
  return ok_status();
}

}  // namespace core::git

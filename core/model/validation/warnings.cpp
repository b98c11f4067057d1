// SPDX-License-Identifier: MPL-2.0
#include "core/model/validation/warnings.h"

#include <algorithm>
#include <cstdlib>

#include "core/model/job/connect/connect.h"
#include "core/model/job/service.h"
#include "core/model/names/job_rules.h"
#include "core/model/validation/warnings_unfit.h"

namespace core::model {
namespace {

// Collects warnings about one part of the job; each begins with the path to that part.
class Notes {
 public:
  Notes(std::vector<std::string>& out, std::string where) : out_(out), where_(std::move(where)) {}

  void add(bool said, std::string_view words) const {
    if (said) out_.push_back(where_ + std::string(words));
  }
  Notes inside(const std::string& where) const { return {out_, where_ + where + ": "}; }

 private:
  std::vector<std::string>& out_;
  std::string where_;
};

// Whether the value is neither the default nor zero, which stands for an unset one.
bool set(Duration value, Duration usual) { return value != Duration{} && value != usual; }

void check_services(const std::vector<Service>& services, const Notes& notes) {
  for (const auto& service : services) {
    const auto name = quoted(service.name);
    notes.add(service.provider.empty() && !service.connect.given(),  // the mesh needs Consul
              "service " + name +
                  " names no provider: it is registered in Consul on nodes with Consul, and natively on "
                  "other nodes (nomad service list)");
    if (const auto& identity = service.identity) {
      const auto prefix = "identity of service " + name;
      notes.add(service.provider == kNative, prefix + " has no effect: only Consul services use an identity");
      notes.add(identity->is_delivered() || !identity->change_mode.empty(),
                prefix + ": env, file and change_mode have no effect, because only the node uses it");
    }
    if (service.provider == kConsul) continue;
    const auto no_effect = " of service " + name + " has no effect" +
                           (service.provider.empty() ? " on nodes without Consul" : "");
    notes.add(!service.tagged_addresses.empty(), "tagged_addresses" + no_effect + ": only Consul keeps them");
    notes.add(service.weights.has_value(), "weights" + no_effect + ": only Consul keeps them");
    const auto& checks = service.checks;
    notes.add(std::any_of(checks.begin(), checks.end(),
                          [](const auto& c) { return c.failures_before_warning > 0; }),
              "failures_before_warning in checks" + no_effect + ": only Consul supports it");
    notes.add(service.enable_tag_override, "enable_tag_override" + no_effect + ": only Consul knows it");
  }
}

void check_update(const UpdateStrategy& update, const Keyword<JobType>& type, const Notes& notes) {
  notes.add(update.max_parallel == 0 && (update.canary > 0 || update.auto_revert),
            "update canary and auto_revert have no effect with max_parallel = 0: all allocations are "
            "replaced at once");
  if (type == JobType::service) return;
  if (type != JobType::system)
    return notes.add(update.max_parallel > 0, "update has no effect on a " + type.text() + " job");
  notes.add(set(update.stagger, 30s),
            "update stagger has no effect: the next nodes follow when the last ones are healthy");
}

void check_task_networks(const std::vector<NetworkResource>& networks, const Notes& notes) {
  for (const auto& network : networks) {
    notes.add(!network.is_host(), "network mode has no effect: set it in the group's network block");
    notes.add(network.dns.filled(), "network dns has no effect: set it in the group's network block");
    notes.add(network.cni.filled(), "network cni has no effect: set it in the group's network block");
    notes.add(!network.hostname.empty(),
              "network hostname has no effect: set it in the group's network block");
  }
}

void check_group_network(const TaskGroup& group, const Notes& notes) {
  const bool raw = std::any_of(group.tasks.begin(), group.tasks.end(),
                               [](const Task& task) { return task.driver == "raw_exec"; });
  for (const auto& network : group.networks) {
    const bool own = !network.is_host();
    notes.add((!own || network.mode == NetworkMode::none || network.in_cluster()) && network.cni.filled(),
              "network cni has no effect: the group's network mode uses no CNI plugin");
    notes.add(!own && !network.hostname.empty(),
              "network hostname has no effect: the group has the node's network");
    notes.add(raw && network.dns.filled(),
              "network dns has no effect on raw_exec tasks: they resolve names as their node does");
  }
  for (const auto& text : cluster_mode_warnings(group)) notes.add(true, text);
}

void check_propagation(const TaskGroup& group, const Notes& notes) {
  for (const auto& task : group.tasks)
    for (const auto& mount : task.volume_mounts) {
      const auto volume = group.volumes.find(mount.volume);
      const std::string mode = mount.propagation_mode.text();
      notes.add(
          volume != group.volumes.end() && volume->second.read_only && !mode.empty() && mode != "private",
          "propagation_mode has no effect on the read-only volume " + quoted(mount.volume) +
              ": later mounts would be writable");
    }
}

void check_consul(const json::Raw& consul, const Notes& notes) {
  if (!consul.given()) return;
  const auto document = json::parse(consul.text);
  if (!document.ok() || document->root().kind() != json::Kind::object) return;
  for (std::size_t i = 0; i < document->root().size(); ++i) {
    const auto value = document->root().member(i);
    const bool usual = value.is_null() || value.text() == "\"\"" || value.text() == "\"default\"";
    const std::string name(document->root().name(i));
    notes.add(!usual, "consul " + name + " has no effect" +
                          (name == "Namespace" ? " but on the claim consul_namespace of identities" : ""));
  }
}

void check_time_zone(const Periodic& periodic, const Notes& notes) {
  const auto is_interval = [](const std::string& spec) { return spec.find("@every") != std::string::npos; };
  const auto& specs = periodic.specs;
  const bool intervals =
      specs.empty() ? is_interval(periodic.spec) : std::all_of(specs.begin(), specs.end(), is_interval);
  notes.add(intervals && !periodic.time_zone.empty() && periodic.time_zone != "UTC",
            "periodic time_zone has no effect: @every counts from 1970 in UTC");
}

// Nomad refuses such a constraint. Here no node has the property.
void check_properties(const std::vector<Constraint>& constraints, const Notes& notes) {
  for (const auto& constraint : constraints)
    for (const auto* side : {&constraint.ltarget, &constraint.rtarget}) {
      const bool known =
          side->starts_with("${attr.") || side->starts_with("${meta.") || side->starts_with("${node.");
      notes.add(side->starts_with("${") && !known,
                "constraint: no node has " + *side + "; properties begin with attr., meta. or node.");
    }
}

void check_task(const Task& task, const Job& job, const Notes& notes) {
  check_properties(task.constraints, notes);
  check_services(task.services, notes);
  check_consul(task.consul, notes);
  notes.add(task.dispatch_payload && !job.parameterized,
            "dispatch_payload has no effect: the job is not parameterized");
  notes.add(task.scaling_policies.filled(),
            "scaling has no effect by itself: an autoscaler must read /v1/scaling/policies");
  notes.add(!task.kind.empty() && !task.kind.starts_with("connect-"), "kind has no effect");
  for (const auto& wanted : task.templates) {
    notes.add((std::strtoul(wanted.perms.c_str(), nullptr, 8) & 06000) != 0,
              "template perms: the set-user-id and set-group-id bits have no effect");
    notes.add(wanted.vault_grace != Duration{}, "template vault_grace has no effect");
    notes.add(wanted.change_script && wanted.change_mode != ChangeMode::script,
              "template change_script has no effect without change_mode = \"script\"");
  }
  for (const auto& artifact : task.artifacts)
    notes.add(artifact.source.find("ssh://") != std::string::npos || artifact.source.starts_with("git@") ||
                  artifact.source.starts_with("git::git@"),
              "artifact over ssh: any host key is accepted unless the node's /etc/ssh/ssh_known_hosts has "
              "the host");
  for (const auto& mount : task.volume_mounts)
    notes.add(!mount.selinux_label.empty(),
              "volume_mount selinux_label has no effect: volumes keep the labels that they have");
  if (!task.resources) return;
  notes.add(task.resources->iops != 0, "resources iops has no effect");
  check_task_networks(task.resources->networks, notes);
}

void check_group(const TaskGroup& group, const Job& job, const Notes& notes) {
  if (group.update) check_update(*group.update, job.type, notes);
  check_services(group.services, notes);
  check_properties(group.constraints, notes);
  if (const auto deadline = group.update ? group.update->progress_deadline : Duration{};
      deadline != Duration{})
    for (const auto& task : group.tasks)
      notes.add(
          job.type == JobType::service && task.kill_timeout > deadline,
          "kill_timeout of task " + quoted(task.name) +
              " is longer than progress_deadline: a deployment can fail while it waits for the task to stop");
  check_group_network(group, notes);
  check_propagation(group, notes);
  for (const auto& text : allow_warnings(group, job)) notes.add(true, text);
  check_consul(group.consul, notes);
  for (const auto& words : unfit_settings(group)) notes.add(true, words);
  notes.add(group.scaling.filled(),
            "scaling only sets the initial count: an autoscaler must read /v1/scaling/policies");
  for (const auto& task : group.tasks) check_task(task, job, notes.inside("Task " + task.name));
}

}  // namespace

std::vector<std::string> warnings(const Job& job) {
  std::vector<std::string> out;
  Notes notes(out, "");
  notes.add(!job.consul_token.empty(), "consul_token has no effect");
  notes.add(!job.vault_token.empty(), "vault_token has no effect");
  check_properties(job.constraints, notes);
  if (job.periodic) check_time_zone(*job.periodic, notes);
  for (const auto& group : job.groups) check_group(group, job, notes.inside("Task group " + group.name));
  return out;
}

std::string warning_text(const std::vector<std::string>& warnings) {
  if (warnings.empty()) return "";
  auto out = std::to_string(warnings.size()) + " warning(s):\n";
  for (const auto& warning : warnings) out += "\n* " + warning;
  return out;
}

}  // namespace core::model

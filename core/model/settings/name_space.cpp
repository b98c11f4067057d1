// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/name_space.h"

#include <algorithm>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/model/job/containers.h"
#include "core/model/settings/pool_settings.h"

namespace core::model {
namespace {

bool is_namespace_name(std::string_view name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !name.empty() && name.size() <= limits::kNamespaceNameMax &&
         std::all_of(name.begin(), name.end(), fits);
}

using Names = std::vector<std::string>;

bool lists(const Names& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

void note_barred(const std::string& used, const Names& enabled, const Names& disabled, Names& barred) {
  const bool may = !lists(disabled, used) && (enabled.empty() || lists(enabled, used));
  if (!may && !lists(barred, used)) barred.push_back(used);
}

// A container's network_mode replaces the network of its group. Another container's network, or a mode that
// only the node can fill in, may be the host's. The engine's other networks are barred only by name.
void note_container_mode(const Task& task, const NamespaceCapabilities& rules, Names& barred) {
  const auto given = task.config.find("network_mode");
  if (!is_container_driver(task.driver) || given == task.config.end()) return;
  const auto document = json::parse(given->second.text);
  if (!document.ok() || document->root().kind() != json::Kind::string) return;  // the driver refuses it
  const std::string mode(document->root().string());
  const bool open = mode.find("${") != std::string::npos;
  const bool of_host = mode == "host" || mode.starts_with("container:") || mode.starts_with("ns:") || open;
  Names found;
  if (of_host) note_barred("host", rules.enabled_network_modes, rules.disabled_network_modes, found);
  note_barred(mode == "default" ? "bridge" : mode, {}, rules.disabled_network_modes, found);
  if ((!found.empty() || (open && !rules.disabled_network_modes.empty())) && !lists(barred, mode))
    barred.push_back(mode);
}

// An error with Nomad's text if the job uses something that the namespace does not allow.
Status refuse_barred(const Names& barred, const std::string& what, const std::string& ns) {
  if (barred.empty()) return Unit{};
  std::string all;
  for (const auto& name : barred) all += (all.empty() ? "" : " ") + quoted(name);
  if (barred.size() == 1)
    return Error{Errc::rejected, "used " + what + " " + all + " is not allowed in namespace " + quoted(ns)};
  return Error{Errc::rejected, "used " + what + "s [" + all + "] are not allowed in namespace " + quoted(ns)};
}

}  // namespace

Status validate(const Namespace& ns) {
  const auto refuse = [&](const std::string& why) {
    return Error{Errc::rejected, "Invalid namespace " + quoted(ns.name) + ": " + why};
  };
  if (!is_namespace_name(ns.name))
    return refuse("invalid name " + quoted(ns.name) + ". Must match regex ^[a-zA-Z0-9-]{1,128}$");
  if (ns.description.size() > limits::kNamespaceDescriptionMax)
    return refuse("description longer than " + std::to_string(limits::kNamespaceDescriptionMax));
  if (!ns.quota.empty()) return refuse("quotas are not supported by this release");
  if (const auto pools = pools_of(ns); !pools.ok())
    return refuse("node pool configuration: " + pools.error().detail);
  if (ns.vault.filled()) return refuse("Multi-Cluster Vault is unlicensed.");
  if (ns.consul.filled()) return refuse("Multi-Cluster Consul is unlicensed.");
  return Unit{};
}

Status check_place(const Job& job, const std::optional<Namespace>& ns) {
  if (!ns && job.ns != kDefaultNamespace)
    return Error{Errc::rejected,
                 "job " + quoted(job.id.text) + " is in nonexistent namespace " + quoted(job.ns)};
  if (!ns || !ns->capabilities) return Unit{};
  const auto& rules = ns->capabilities;
  Names drivers, modes, container_modes;
  for (const auto& group : job.groups) {
    for (const auto& task : group.tasks) {
      note_barred(task.driver, rules->enabled_drivers, rules->disabled_drivers, drivers);
      // It runs the same containers, so a namespace without docker has it only if it names it.
      if (task.driver == kOciDriver && !lists(rules->enabled_drivers, task.driver) &&
          lists(rules->disabled_drivers, "docker"))
        note_barred(task.driver, {}, {task.driver}, drivers);
      note_container_mode(task, *rules, container_modes);
    }
    for (const auto& network : group.networks)
      note_barred(network.mode.empty() ? "host" : network.mode.text(), rules->enabled_network_modes,
                  rules->disabled_network_modes, modes);
  }
  TRY(refuse_barred(drivers, "task driver", job.ns));
  TRY(refuse_barred(modes, "group network mode", job.ns));
  return refuse_barred(container_modes, "task network_mode", job.ns);
}

Namespace default_namespace() {
  Namespace out;
  out.name = kDefaultNamespace;
  out.description = "Default shared namespace";
  return out;
}

}  // namespace core::model

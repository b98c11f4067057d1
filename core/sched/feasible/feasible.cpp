// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/feasible.h"

#include <algorithm>

#include "core/model/job/containers.h"
#include "core/model/network/modes.h"
#include "core/model/node/host_networks.h"
#include "core/model/settings/node_pool.h"
#include "core/sched/rules/text.h"

namespace core::sched {
namespace {

const std::string kMissingDevices = "missing devices";
const std::string kMissingDrivers = "missing drivers";
const std::string kMissingNetwork = "missing network";
const std::string kMissingVault = "missing Vault";

// The host networks that ports name, each with the reason to give for nodes without it.
std::map<std::string, std::string> named_networks(const std::vector<model::NetworkResource>& networks) {
  std::map<std::string, std::string> out;
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (const auto name = model::wanted_host_network(port); !name.empty() && !name.starts_with("${"))
          out.emplace(name,
                      "missing host network \"" + port.host_network + "\" for port \"" + port.label + "\"");
  return out;
}

}  // namespace

bool is_distinct(const model::Constraint& constraint) {
  return constraint.operand == "distinct_hosts" || constraint.operand == "distinct_property";
}

bool in_datacenters(const model::Job& job, std::string_view datacenter) {
  return std::any_of(job.datacenters.begin(), job.datacenters.end(),
                     [&](const auto& wanted) { return glob_match(wanted, datacenter); });
}

bool in_reach(const model::Job& job, const model::Node& node) {
  return model::in_pool(job, node) && in_datacenters(job, node.datacenter);
}

bool has_driver(const model::Node& node, const std::string& driver) {
  if (const auto info = node.drivers->find(driver); info != node.drivers->end())
    return info->second.detected && info->second.healthy;
  const auto attribute = node.attributes.find("driver." + driver);
  return attribute && parse_bool(*attribute).value_or(false);
}

bool has_network_mode(const model::Node& node, std::string_view mode) {
  // Both need the same of the node's firewall.
  if (mode == to_word(model::NetworkMode::cluster))
    return model::in_cluster_network(node) && has_network_mode(node, to_word(model::NetworkMode::bridge));
  auto modes = node.attributes.find("network.modes").value_or("");
  while (!modes.empty()) {
    const auto one = modes.substr(0, modes.find(','));
    if (one == mode) return true;
    modes.remove_prefix(std::min(one.size() + 1, modes.size()));
  }
  return false;
}

Feasibility::Feasibility(const Fleet& fleet, const model::Job& job, const model::TaskGroup& group,
                         std::string_view instance, bool alone)
    : fleet_(fleet),
      host_volumes_(fleet.view(), job, group, instance),
      csi_(fleet.view(), job, group, instance),
      level_(job, group),
      by_class_(fleet.roster()->classes().size()) {
  if (!alone)
    for (const auto* other : host_volumes_.bound_groups())
      if (other != &group) bound_.emplace_back(fleet, job, *other, std::string_view(), true);
  compile(job.constraints);
  job_rules_ = shared_.size();
  compile(group.constraints);
  host_networks_ = named_networks(group.networks);
  if (!group.networks.empty() && group.networks.front().mode != model::NetworkMode::host)
    network_mode_ = group.networks.front().mode;
  for (const auto& task : group.tasks) {
    const auto devices = model::device_requests(task.resources.value_or(model::Resources{}));
    for (const auto& request : devices.ok() ? *devices : std::vector<model::DeviceRequest>())
      devices_.emplace_back(request);
    needs_vault_ = needs_vault_ || task.vault.given();
    compile(task.constraints);
    if (std::find(drivers_.begin(), drivers_.end(), task.driver) == drivers_.end())
      drivers_.push_back(task.driver);
    if (model::is_container_driver(task.driver))
      if (const auto option = model::engine_only_option(task.config); !option.empty())
        needs_engine_.emplace("driver." + task.driver + ".engine", option + " needs a container engine");
  }
}

void Feasibility::compile(const std::vector<model::Constraint>& constraints) {
  for (const auto& constraint : constraints) {
    if (is_distinct(constraint)) continue;
    Predicate predicate(constraint);
    auto& kind = predicate.unique() ? unique_ : shared_;
    kind.push_back(std::move(predicate));
  }
}

const std::string* Feasibility::refused_by_class(const model::Node& node) {
  for (std::size_t i = 0; i < job_rules_; ++i)
    if (!shared_[i].holds(node)) return &shared_[i].reason();
  for (const auto& driver : drivers_)
    if (!has_driver(node, driver)) return &kMissingDrivers;
  for (const auto& [attribute, refusal] : needs_engine_)
    if (node.attributes.find(attribute) == model::kBuiltinEngine) return &refusal;
  for (const auto& wish : devices_)
    if (std::none_of(node.devices.begin(), node.devices.end(),
                     [&](const model::DeviceGroup& group) { return wish.accepts(group); }))
      return &kMissingDevices;
  for (std::size_t i = job_rules_; i < shared_.size(); ++i)
    if (!shared_[i].holds(node)) return &shared_[i].reason();
  if (needs_vault_ && !node.attributes.find("vault.version")) return &kMissingVault;
  if (!network_mode_.empty() && !has_network_mode(node, network_mode_)) return &kMissingNetwork;
  for (const auto& [name, missing] : host_networks_)
    if (!model::has_host_network(node, name)) return &missing;
  return level_.refusal(node);
}

const std::string* Feasibility::look_at(HostIndex host) {
  const auto& at = fleet_.hosts()[host];
  auto& verdict = by_class_[at.computed_class];
  if (!verdict.known) verdict = {true, refused_by_class(*at.node)};
  if (verdict.refusal != nullptr) return verdict.refusal;
  for (const auto& predicate : unique_)
    if (!predicate.holds(*at.node)) return &predicate.reason();
  if (const auto* why = host_volumes_.refusal(*at.node)) return why;
  for (auto& other : bound_)
    if (const auto* why = other.refusal(host)) return why;
  return csi_.refusal(*at.node);
}

void Feasibility::report_classes(std::map<std::string, bool>& eligible) const {
  for (std::size_t i = 0; i < by_class_.size(); ++i) {
    const auto& name = fleet_.roster()->classes()[i];
    if (!by_class_[i].known || name.empty()) continue;
    auto& may = eligible[name];
    may = may || by_class_[i].refusal == nullptr;
  }
}

}  // namespace core::sched

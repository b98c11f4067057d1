// SPDX-License-Identifier: MPL-2.0
// Namespaces, which separate the jobs of several teams, and what jobs in a namespace may use.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/job/job.h"
#include "core/model/record.h"

namespace core::model {

inline constexpr std::string_view kDefaultNamespace = "default";

struct NamespaceCapabilities {  // if none is enabled, all are
  std::vector<std::string> enabled_drivers, disabled_drivers, enabled_network_modes, disabled_network_modes;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EnabledTaskDrivers", &NamespaceCapabilities::enabled_drivers);
    visit("DisabledTaskDrivers", &NamespaceCapabilities::disabled_drivers);
    visit("EnabledNetworkModes", &NamespaceCapabilities::enabled_network_modes);
    visit("DisabledNetworkModes", &NamespaceCapabilities::disabled_network_modes);
  }
};

struct Namespace {
  static constexpr RecordKind kKind = RecordKind::name_space;
  std::string name, description, quota;
  std::optional<NamespaceCapabilities> capabilities;
  json::Raw node_pools, vault, consul;  // for features of Nomad Enterprise: null
  std::map<std::string, std::string> meta;
  std::string hash;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Namespace::name);
    visit("Description", &Namespace::description);
    visit("Quota", &Namespace::quota);
    visit("Capabilities", &Namespace::capabilities);
    visit("NodePoolConfiguration", &Namespace::node_pools);
    visit("VaultConfiguration", &Namespace::vault);
    visit("ConsulConfiguration", &Namespace::consul);
    visit("Meta", &Namespace::meta);
    visit("Hash", &Namespace::hash);
  }
  std::string_view record_name() const { return name; }
};

// Errc::rejected, with Nomad's text.
Status validate(const Namespace& ns);
// Whether the job may run in the namespace, and use the drivers and networks that it uses. `ns` is empty if
// the namespace does not exist.
Status check_place(const Job& job, const std::optional<Namespace>& ns);
// The namespace of everything that names none.
Namespace default_namespace();

}  // namespace core::model

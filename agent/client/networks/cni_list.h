// SPDX-License-Identifier: MPL-2.0
// CNI network configuration lists: the plugins that create a network, in order, and their parameters.
#pragma once

#include <string>
#include <vector>

#include "core/base/json.h"
#include "core/base/result.h"

namespace agent::client {

struct CniPlugin {
  std::string type;
  core::json::Raw config;  // the plugin's object in the list
};
struct CniList {
  std::string name, version;
  std::vector<CniPlugin> plugins;
};

struct BridgeOptions {
  std::string name = "nomad";
  std::string subnet = "172.26.64.0/20";
  std::string subnet_ipv6 = {};  // empty: no IPv6
  bool hairpin = false;          // a group reaches its own published ports
  std::string admin_chain = "NOMAD-ADMIN";
  std::string addresses =
      "/var/run/cni";  // addresses in use; the directory is cleared at boot, like the networks
};
// The list for mode "bridge": one bridge for all groups of a node, with addresses from its subnet and mapped
// ports. Without `own_rules` the plugins leave masquerading and forwarding to rules for the whole subnet.
CniList bridge_list(const BridgeOptions& options, bool own_rules = true);

core::Result<CniList> parse_cni_list(std::string_view text);
std::string to_text(const CniList& list);
// Finds a list by its name in the *.conflist, *.conf and *.json files of a directory.
core::Result<CniList> find_cni_list(const std::string& directory, const std::string& name);
std::vector<std::string> cni_list_names(const std::string& directory);

}  // namespace agent::client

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

core::Result<CniList> parse_cni_list(std::string_view text);
std::string to_text(const CniList& list);
// Finds a list by its name in the *.conflist, *.conf and *.json files of a directory.
core::Result<CniList> find_cni_list(const std::string& directory, const std::string& name);
std::vector<std::string> cni_list_names(const std::string& directory);

}  // namespace agent::client

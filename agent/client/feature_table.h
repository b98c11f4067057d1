// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the client of an agent; see agent/feature.h.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "agent/feature.h"
#include "core/base/result.h"
#include "core/model/alloc/alloc.h"
#include "core/server/queries/query.h"
#include "core/template/need.h"

namespace agent::config {
struct Config;
}

namespace net::uv {
class Loop;
}

namespace agent::client {

class Driver;
class FeatureRole;
class Launcher;
struct NodeAdditions;
struct RoleContext;

struct FeatureTable {
  // Makes the feature's role on this node (feature_role.h). May block: the loop does not run yet.
  std::unique_ptr<FeatureRole> (*make_role)(const RoleContext&, NodeAdditions&) = nullptr;
  // True if the host's firewall must not close the allocation's static ports. NodeWatch reports it if it
  // does.
  bool (*needs_open_ports)(const core::model::Allocation&) = nullptr;
  // May replace the path of a host volume by a path on the disk whose free space limits it. Blocking.
  void (*find_disk)(std::string& volume_path) = nullptr;
  // The query for data of templates that the feature provides; unset for all other data.
  std::optional<core::server::QueryRequest> (*template_query)(const core::tmpl::Need&) = nullptr;
  // Adds what a development agent uses without being configured.
  void (*add_dev_defaults)(config::Config&) = nullptr;
  // Removes what a stopped client has left on the host outside its directories. The error is a full warning.
  core::Status (*clean_host)(const std::string& state_dir) = nullptr;

  // `nomad executor NAME ...`, a helper process of the role. argv[0] is the name.
  struct Helper {
    std::string_view name;
    int (*run)(int argc, char** argv) = nullptr;
  };
  Helper helper = {};
  // A driver of tasks, beside those of the kernel. The arguments outlive it.
  std::unique_ptr<Driver> (*make_driver)(net::uv::Loop&, Launcher&, const config::Config&) = nullptr;
};

// Calls `fn` with the table of each feature that has one.
template <class Fn>
void each_table(Fn&& fn) {
  for (const auto* feature : features())
    if (feature->client != nullptr) fn(*feature->client);
}

}  // namespace agent::client

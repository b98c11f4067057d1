// SPDX-License-Identifier: MPL-2.0
// The work of CSI controllers is computed from the state: volumes to create, validate or delete, claims to
// attach or detach. It is not stored anywhere else, so any server can list it, and a new leader has nothing
// to rebuild.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/volume/csi_rules.h"
#include "core/server/commands/csi_api.h"

namespace core::server {

// The parts of CsiWork::id.
struct CsiWorkName {
  CsiVerb verb = CsiVerb::attach;
  AllocId alloc;       // of `attach` and `detach`
  std::string record;  // the volume's, or the listing's
};
std::string to_text(const CsiWorkName& name);
std::optional<CsiWorkName> csi_work_name(std::string_view text);

// A request to a plugin's controller about its storage: to list the volumes there, registered or not, or to
// list, create or delete a snapshot; and the answer, once there is one. Stored as a record.
struct CsiListing {
  CsiVerb verb = CsiVerb::list;
  std::string plugin_id;
  CsiSnapshot snapshot;
  std::int64_t max_entries = 0;
  std::string starting_token;
  WallTime asked;
  bool done = false;
  std::string error;
  std::vector<CsiListed> volumes;
  std::vector<CsiSnapshot> snapshots;
  std::string next_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Verb", &CsiListing::verb);
    visit("PluginID", &CsiListing::plugin_id);
    visit("Snapshot", &CsiListing::snapshot);
    visit("MaxEntries", &CsiListing::max_entries);
    visit("StartingToken", &CsiListing::starting_token);
    visit("Asked", &CsiListing::asked);
    visit("Done", &CsiListing::done);
    visit("Error", &CsiListing::error);
    visit("Volumes", &CsiListing::volumes);
    visit("Snapshots", &CsiListing::snapshots);
    visit("NextToken", &CsiListing::next_token);
  }
};

// The outstanding work for the controllers on that node, without secrets.
std::vector<CsiWork> csi_work(const model::StateView& view, const NodeId& node);

}  // namespace core::server

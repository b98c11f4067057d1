// SPDX-License-Identifier: MPL-2.0
// Nomad's event stream, made from applied log entries. An event is one object that a write changed; its type
// names the write. The JSON is made when the first subscriber needs it, and shared by all.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/log/change.h"

namespace core::server {

struct StreamEvent {
  std::string_view topic, type;          // words of the API
  std::string key, ns;                   // `ns` is empty for what is in no namespace
  std::vector<std::string> filter_keys;  // other keys by which subscribers may choose it
  Index index;
  std::string json;
  std::string public_json = {};  // if set, only management tokens get `json`: it has the id of a lock
};

// The events for one change by a write of `type` (that of a model::Event). Empty if the stream does not
// report such changes.
std::vector<StreamEvent> events_of(std::uint16_t type, const model::Change& change);
// The event of a storage plugin that a write changed (plugin_changes.h); `json` shows the plugin.
StreamEvent plugin_event(std::uint16_t type, Index index, const std::string& id, std::string_view json);
// Whether events_of() would return any.
bool is_told(const model::Fact& fact);

// Every topic there is.
inline constexpr std::string_view kTopics[] = {
    "Job",        "Evaluation", "Allocation", "Deployment", "Node",          "Service",        "NodePool",
    "Variable",   "ACLToken",   "ACLPolicy",  "ACLRole",    "ACLAuthMethod", "ACLBindingRule", "CSIVolume",
    "HostVolume", "CSIPlugin",  "JobHealth"};

}  // namespace core::server

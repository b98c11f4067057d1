// SPDX-License-Identifier: MPL-2.0
// Metadata of a node, which jobs read as ${meta.KEY}.
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/call.h"
#include "cli/commands.h"
#include "core/base/json_members.h"

namespace cli {
namespace {

using Changes = std::map<std::string, std::optional<std::string>>;

struct MetaAnswer {
  std::map<std::string, std::string> all, configured;
  Changes changed;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Meta", &MetaAnswer::all);
    visit("Dynamic", &MetaAnswer::changed);
    visit("Static", &MetaAnswer::configured);
  }
};

// The node's full id; empty: that of the agent.
core::Result<std::string> node_of(const Call& call) {
  if (!call.has("node-id")) return std::string();
  return call.resolve("Error querying node", kNodes, call.text("node-id"));
}

const std::string& meta_value(const std::string& value) { return value; }
std::string meta_value(const std::optional<std::string>& value) { return value.value_or("<unset>"); }

template <class Map>
void show_section(const Call& call, std::string_view title, const Map& map) {
  std::vector<std::pair<std::string, std::string>> lines;
  for (const auto& [key, value] : map) lines.emplace_back(key, meta_value(value));
  call.out(std::string(title) + "\n" + (lines.empty() ? "<none>" : call.key_values(lines)));
}

core::Result<int> read_meta(Call& call) {
  constexpr auto kFailing = "Error reading dynamic node metadata";
  TRY(const auto node, node_of(call));
  Api::Parameters parameters;
  if (!node.empty()) parameters.emplace_back("node_id", node);
  TRY(const auto reply, call.get(kFailing, "/v1/client/metadata", std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto meta, call.shown<MetaAnswer>(kFailing, reply.body.root()));
  show_section(call, "All Meta", meta.all);
  call.out("");
  show_section(call, "Dynamic Meta", meta.changed);
  call.out("");
  show_section(call, "Static Meta", meta.configured);
  return 0;
}

core::Result<Changes> changes_in(const Call& call) {
  Changes changes;
  for (const auto& word : call.words) {
    const auto equals = word.find('=');
    if (equals == std::string::npos || equals == 0)
      return call.misused("\"" + word + "\" is not of the form key=value");
    changes[word.substr(0, equals)] = word.substr(equals + 1);
  }
  auto unset = call.text("unset");
  while (!unset.empty()) {
    const auto comma = std::min(unset.find(','), unset.size());
    if (comma > 0) changes[unset.substr(0, comma)] = std::nullopt;
    unset.erase(0, comma + 1);
  }
  if (changes.empty()) return call.misused("Must specify -unset or at least 1 key=value pair");
  return changes;
}

core::Result<int> apply_meta(Call& call) {
  TRY(const auto changes, changes_in(call));
  TRY(const auto node, node_of(call));
  core::json::Writer w;
  core::JsonMembers(w).add("NodeID", node).add("Meta", changes);
  const auto applied = call.api.post("/v1/client/metadata", w.take());  // HashiCorp's agents refuse PUT
  if (!applied.ok()) return core::within("Error applying dynamic node metadata", applied.error());
  return 0;
}

}  // namespace

Commands node_meta_commands() {
  const auto node = option("node-id", "id", "The node; by default that of the agent.");
  return {{{"node meta apply",
            "Changes the metadata of a node",
            {"[key=value...]"},
            {node, option("unset", "keys", "Removes these keys; separated by commas.")},
            "Changes the metadata of a node, which jobs use as ${meta.KEY}, without a restart of its agent. "
            "The changes stay when the agent restarts, and override its configuration."},
           apply_meta},
          {{"node meta read",
            "Shows the metadata of a node",
            {},
            {node, kJson, kTemplate},
            "Shows a node's effective metadata, its dynamic metadata (set with 'nomad node meta apply') and "
            "its static metadata (from the agent's configuration)."},
           read_meta}};
}

}  // namespace cli

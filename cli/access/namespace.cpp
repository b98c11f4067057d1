// SPDX-License-Identifier: MPL-2.0
#include <filesystem>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/hcl/spec.h"
#include "core/model/settings/pool_settings.h"

namespace cli {
namespace {

using core::model::Namespace;
using core::model::NamespaceCapabilities;

constexpr std::string_view kNamespaces = "Error retrieving namespaces";

core::Result<Namespace> namespace_in(const std::string& text, const std::string& filename) {
  Namespace out;
  TRY(core::hcl::read_spec(text, filename, [&](core::hcl::BodyReader& in) {
    in.attribute("name", out.name);
    in.attribute("description", out.description);
    in.attribute("quota", out.quota);
    in.map("meta", out.meta);
    in.block("capabilities", [&](core::hcl::BodyReader& block) {
      auto& may = out.capabilities.emplace();
      block.attribute("enabled_task_drivers", may.enabled_drivers);
      block.attribute("disabled_task_drivers", may.disabled_drivers);
      block.attribute("enabled_network_modes", may.enabled_network_modes);
      block.attribute("disabled_network_modes", may.disabled_network_modes);
    });
    in.block("node_pool_config", [&](core::hcl::BodyReader& block) {
      core::model::NamespacePools pools;
      block.attribute("default", pools.default_pool);
      block.attribute("allowed", pools.allowed);
      block.attribute("denied", pools.denied);
      out.node_pools = core::model::to_raw(pools);
    });
  }));
  return out;
}

// The existing namespace, so that only the given fields change; a new one if it does not exist.
core::Result<Namespace> namespace_called(const Call& call, const std::string& name) {
  auto reply = call.api.get("/v1/namespace/" + path_id(name));
  Namespace out;
  out.name = name;
  if (!reply.ok() && reply.error().code == core::Errc::not_found) return out;
  if (!reply.ok()) return core::within("Error looking up namespace", std::move(reply).error());
  TRY(core::decode(reply->body.root(), out));
  return out;
}

core::Result<Namespace> wanted_namespace(const Call& call) {
  const auto input = call.word(0);
  std::error_code error;
  if (input != "-" && !std::filesystem::is_regular_file(input, error)) {
    TRY(auto out, namespace_called(call, input));
    if (call.has("description")) out.description = call.text("description");
    if (call.has("quota")) out.quota = call.text("quota");
    return out;
  }
  if (call.has("description") || call.has("quota"))
    return call.misused("Flags cannot be combined with a file: put the settings into the file");
  TRY(const auto text, read_file(input));
  if (call.has("json")) return core::from_json<Namespace>(text);
  return namespace_in(text, input == "-" ? "stdin" : input);
}

core::Result<int> apply_namespace(Call& call) {
  TRY(const auto wanted, wanted_namespace(call));
  TRY(call.put("Error applying namespace", "/v1/namespace", core::to_json(wanted)));
  call.out("Successfully applied namespace \"" + wanted.name + "\"!");
  return 0;
}

core::Result<int> delete_namespace(Call& call) {
  const auto deleted = call.api.remove("/v1/namespace/" + path_id(call.word(0)));
  if (!deleted.ok()) return core::within("Error deleting namespace", deleted.error());
  call.out("Successfully deleted namespace \"" + call.word(0) + "\"!");
  return 0;
}

core::Result<int> list_namespaces(Call& call) {
  TRY(const auto reply, call.get(kNamespaces, "/v1/namespaces"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<Namespace>>(kNamespaces, reply.body.root()));
  if (all.empty()) return call.out("No namespaces found"), 0;
  std::vector<Row> rows{{"Name", "Description"}};
  for (const auto& ns : all) rows.push_back({ns.name, ns.description});
  call.out(call.table(std::move(rows)));
  return 0;
}

// The namespace with this name, or the only one whose name starts with it.
core::Result<Reply> find_namespace(const Call& call) {
  TRY(const auto found,
      call.read<std::vector<Namespace>>(kNamespaces, "/v1/namespaces", {{"prefix", call.word(0)}}));
  const bool exact = !found.empty() && found.front().name == call.word(0);
  if (found.empty())
    return core::Error{core::Errc::not_found, std::string(kNamespaces) + ": Namespace \"" + call.word(0) +
                                                  "\" matched no namespaces"};
  if (found.size() == 1 || exact)
    return call.get(kNamespaces, "/v1/namespace/" + path_id(found.front().name));
  std::string names;
  for (const auto& ns : found) names += "\n" + ns.name;
  return core::Error{core::Errc::conflict, "Prefix matched multiple namespaces\n" + names};
}

core::Result<int> inspect_namespace(Call& call) {
  TRY(const auto reply, find_namespace(call));
  return call.show_data(reply.body.root());
}

std::string names_text(const std::vector<std::string>& names, const char* none) {
  std::string out;
  for (const auto& name : names) out += (out.empty() ? "" : ",") + name;
  return out.empty() ? none : out;
}

core::Result<std::string> pools_text(const Call& call, const Namespace& ns) {
  TRY(const auto pools, core::model::pools_of(ns));
  std::vector<std::pair<std::string, std::string>> lines{{"Default", pools.default_pool}};
  if (pools.allowed) lines.emplace_back("Allowed", names_text(*pools.allowed, "<none>"));
  if (!pools.denied.empty()) lines.emplace_back("Denied", names_text(pools.denied, ""));
  return call.key_values(lines);
}

core::Result<int> show_namespace(Call& call) {
  TRY(const auto reply, find_namespace(call));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto ns, call.shown<Namespace>(kNamespaces, reply.body.root()));
  const auto may = ns.capabilities.value_or(NamespaceCapabilities{});
  call.out(call.key_values({{"Name", ns.name},
                            {"Description", ns.description},
                            {"Quota", ns.quota},
                            {"EnabledDrivers", names_text(may.enabled_drivers, "*")},
                            {"DisabledDrivers", names_text(may.disabled_drivers, "")},
                            {"EnabledNetworkModes", names_text(may.enabled_network_modes, "*")},
                            {"DisabledNetworkModes", names_text(may.disabled_network_modes, "")}}));
  if (!ns.meta.empty()) {
    const std::vector<std::pair<std::string, std::string>> lines(ns.meta.begin(), ns.meta.end());
    call.out("\nMetadata\n" + call.key_values(lines));
  }
  if (!ns.node_pools.filled()) return 0;
  TRY(const auto pools, pools_text(call, ns));
  call.out("\nNode Pool Configuration\n" + pools);
  return 0;
}

}  // namespace

Commands namespace_commands() {
  return {{{"namespace apply",
            "Creates or updates a namespace",
            {"name-or-file"},
            {option("description", "text", "A description."),
             option("quota", "name", "Quotas are not supported by this release."),
             flag("json", "Read the file as JSON, in the format of the API.")},
            "Creates or updates a namespace. An HCL or JSON file (or '-') can set: name, description, meta, "
            "capabilities (the task drivers and network modes that its jobs may use) and node_pool_config "
            "(their default node pool, and the allowed or denied ones)."},
           apply_namespace},
          {{"namespace delete",
            "Deletes a namespace",
            {"name"},
            {},
            "Deletes a namespace. Its jobs must be stopped, and its volumes and variables deleted."},
           delete_namespace},
          {{"namespace inspect",
            "Prints a namespace as JSON",
            {"name"},
            {flag("json", "Has no effect: the output is always JSON."), kTemplate}},
           inspect_namespace},
          {{"namespace list", "Lists namespaces", {}, {kJson, kTemplate}}, list_namespaces},
          {{"namespace status", "Shows a namespace", {"name"}, {kJson, kTemplate}}, show_namespace}};
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/usage.h"
#include "cli/common/web_page.h"
#include "cli/feature.h"
#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"
#include "core/model/settings/cluster_level.h"

namespace cli {
namespace {

using core::model::Allocation;
using core::model::Node;

// The list says only whether a node is draining, not how.
struct Listed : Node {
  bool drains = false;
  std::string address, version, release;
  template <class Visit>
  static void fields(Visit&& visit) {
    Node::fields(visit);
    visit("Drain", &Listed::drains);
    visit("Address", &Listed::address);
    visit("Version", &Listed::version);
    visit("Release", &Listed::release);
  }
};

std::string yes_no(bool value) { return value ? "true" : "false"; }

core::Result<std::string> running_on(const Call& call, const core::NodeId& node) {
  TRY(const auto allocs,
      call.read<std::vector<Allocation>>("Error querying node allocations",
                                         "/v1/node/" + path_id(node.text) + "/allocations"));
  return std::to_string(std::count_if(allocs.begin(), allocs.end(), [](const Allocation& alloc) {
    return alloc.client_status == core::model::ClientStatus::running;
  }));
}

// The columns that a terminal gets besides those of a pipe.
void add_machine_columns(const Call& call, const std::vector<Listed>& nodes, std::vector<Row>& rows) {
  if (!call.has("verbose")) {
    const auto at = std::ranges::find(rows[0], "Name") - rows[0].begin() + 1;
    for (std::size_t i = 0; i < rows.size(); ++i)
      rows[i].insert(rows[i].begin() + at, i == 0 ? "Address" : nodes[i - 1].address);
  }
  if (call.looks_back()) return;
  std::vector<core::NodeId> ready;
  ready.reserve(nodes.size());
  for (const auto& node : nodes)
    ready.push_back(node.status == core::model::NodeStatus::ready ? node.id : core::NodeId());
  const auto loads = load_of(call.api, ready);
  rows[0].insert(rows[0].end(), {"CPU", "Memory", "Disk"});
  for (std::size_t i = 0; i < loads.size(); ++i)
    rows[i + 1].insert(rows[i + 1].end(), {loads[i].cpu, loads[i].memory, loads[i].disk});
}

core::Result<int> list_nodes(const Call& call) {
  constexpr auto kFailing = "Error querying node status";
  auto parameters = call.choice();
  const bool where = !call.old && call.has("verbose");
  // Only that form of the list has the release.
  if (call.has("os") || (where && !call.as_data())) parameters.emplace_back("os", "true");
  TRY(const auto reply, call.page(kFailing, "/v1/nodes", std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(auto nodes, call.shown<std::vector<Listed>>(kFailing, reply.body.root()));
  std::stable_sort(nodes.begin(), nodes.end(),
                   [](const Listed& a, const Listed& b) { return a.create_index > b.create_index; });
  if (call.has("quiet")) {
    for (const auto& node : nodes) call.out(node.id.text);
    return 0;
  }
  if (nodes.empty()) return call.old ? 0 : (call.out("No nodes registered"), 0);
  Row header{"ID"};
  if (!call.old) header.emplace_back("Node Pool");
  header.insert(header.end(), {"DC", "Name", "Class"});
  if (call.has("os")) header.emplace_back("OS");
  if (where) header.insert(header.end(), {"Address", "Version"});
  header.push_back("Drain");
  if (!call.old) header.push_back("Eligibility");
  header.push_back("Status");
  if (call.has("allocs")) header.push_back("Running Allocs");
  if (where) header.push_back("Release");
  std::vector<Row> rows{header};
  for (const auto& node : nodes) {
    Row row{call.id(node.id.text)};
    if (!call.old) row.push_back(node.node_pool);
    row.insert(row.end(), {node.datacenter, node.name, node.node_class});
    if (call.has("os")) row.emplace_back(node.attributes.find("os.name").value_or(""));
    if (where) row.insert(row.end(), {node.address, node.version});
    row.push_back(yes_no(node.drains));
    if (!call.old) row.emplace_back(core::to_word(node.eligibility));
    row.emplace_back(core::to_word(node.status));
    if (call.has("allocs")) {
      TRY(auto running, running_on(call, node.id));
      row.push_back(std::move(running));
    }
    if (where) row.push_back(node.release);
    rows.push_back(std::move(row));
  }
  if (call.on_terminal()) add_machine_columns(call, nodes, rows);
  std::vector<std::string_view> may_go{"Class", "DC", "Node Pool"};
  if (std::ranges::none_of(nodes, &Listed::drains)) may_go.emplace_back("Drain");
  call.out(call.table(rows, std::move(may_go)));
  return 0;
}

void show_old(const Call& call, const Node& node) {
  call.out(call.key_values({{"ID", node.id.text},
                            {"Name", node.name},
                            {"Class", node.node_class},
                            {"Datacenter", node.datacenter},
                            {"Drain", yes_no(node.drain.has_value())},
                            {"Status", std::string(core::to_word(node.status))}}));
}

std::string drain_text(const Node& node) {
  if (!node.drain) return "false";
  std::string out = "true; ";
  if (node.drain->deadline < core::Duration::zero())
    out += "force drain";
  else if (node.drain->deadline == core::Duration::zero())
    out += "no deadline";
  else
    out += absolute_time(node.drain->force_deadline.at) + " deadline";
  return out + (node.drain->ignore_system_jobs ? "; ignoring system jobs" : "");
}

void show_modern(const Call& call, const Node& node) {
  std::string drivers;
  for (const auto& [name, info] : *node.drivers)
    if (info.detected) drivers += (drivers.empty() ? "" : ",") + name + (info.healthy ? "" : " (unhealthy)");
  KeyValues lines{{"ID", node.id.text},
                  {"Name", node.name},
                  {"Node Pool", node.node_pool},
                  {"Class", node.node_class},
                  {"DC", node.datacenter},
                  {"Drain", drain_text(node)},
                  {"Eligibility", std::string(core::to_word(node.eligibility))},
                  {"Status", std::string(core::to_word(node.status))},
                  {"Driver Status", drivers},
                  {"Release", core::model::node_release(node)}};
  if (call.on_terminal()) lines.insert(lines.begin() + 2, {"Address", node.http_addr});
  call.out(call.key_values(lines));
  if (call.has("short")) return;
  std::vector<Row> events{{"Time", "Subsystem", "Message"}};
  for (auto event = node.events.rbegin(); event != node.events.rend(); ++event)
    events.push_back({absolute_time((*event)->timestamp.at), (*event)->subsystem, (*event)->message});
  call.out("\nNode Events\n" + call.table(events));
}

void show_allocated(const Call& call, const Node& node, const std::vector<Allocation>& allocs) {
  core::model::Amount used;
  for (const auto& alloc : allocs)
    if (!alloc.terminal()) used += core::model::amount(alloc);
  const auto whole = core::model::capacity(node);
  constexpr std::uint64_t kMiB = 1024 * 1024;
  const auto of = [](std::int64_t part, std::int64_t all) {
    return size_text(static_cast<std::uint64_t>(part) * kMiB) + "/" +
           size_text(static_cast<std::uint64_t>(all) * kMiB);
  };
  std::vector<Row> rows{{"CPU", "Memory", "Disk"},
                        {std::to_string(used.cpu) + "/" + std::to_string(whole.cpu) + " MHz",
                         of(used.memory_mb, whole.memory_mb), of(used.disk_mb, whole.disk_mb)}};
  if (used.cores > 0) {
    rows[0].push_back("Reserved Cores");
    rows[1].push_back(std::to_string(used.cores) + "/" + std::to_string(whole.cores));
  }
  call.out("\nAllocated Resources\n" + call.table(rows));
  for (const auto& group : node.devices)
    for (const auto& device : group.devices)
      call.say("Device " + group.vendor + "/" + group.type + "/" + group.name + " " + device.id +
               (device.healthy ? "" : ": " + device.health_description));
}

void show_allocs(const Call& call, const std::vector<Allocation>& allocs) {
  std::vector<Row> rows;
  if (call.old) {
    rows.push_back({"ID", "EvalID", "JobID", "TaskGroup", "DesiredStatus", "ClientStatus"});
    for (const auto& alloc : allocs)
      rows.push_back({alloc.id.text, alloc.eval_id.text, alloc.job_id.text, alloc.task_group,
                      std::string(core::to_word(alloc.desired_status)),
                      std::string(core::to_word(alloc.client_status))});
    return call.out("\n### Allocations\n" + table(rows));
  }
  rows.push_back({"ID", call.on_terminal() ? "Job ID" : "Node ID", "Task Group", "Version", "Desired",
                  "Status", "Created", "Modified"});
  for (const auto& alloc : allocs)
    rows.push_back({call.id(alloc.id.text),
                    call.on_terminal() ? alloc.job_id.text : call.id(alloc.node_id.text), alloc.task_group,
                    std::to_string(alloc.job_version), std::string(core::to_word(alloc.desired_status)),
                    std::string(core::to_word(alloc.client_status)), call.time(alloc.create_time),
                    call.time(alloc.modify_time)});
  call.out("\nAllocations\n" +
           (allocs.empty() ? "No allocations placed" : call.table(rows, {"Modified", "Version", "Created"})));
}

void show_attributes(const Call& call, std::string_view title, const core::model::StringMap& map) {
  std::vector<std::pair<std::string, std::string>> lines;
  for (std::size_t i = 0; i < map.size(); ++i) lines.emplace_back(map.at(i).first, map.at(i).second);
  call.out("\n" + std::string(title) + (lines.empty() ? "" : "\n" + call.key_values(lines)));
}

core::Result<int> show_node(const Call& call, const std::string& id) {
  constexpr auto kFailing = "Error querying node info";
  TRY(const auto reply, call.get(kFailing, "/v1/node/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto node, call.shown<Node>(kFailing, reply.body.root()));
  if (call.old)
    show_old(call, node);
  else
    show_modern(call, node);
  if (call.old && call.has("short")) return 0;
  TRY(const auto allocs,
      call.newest<Allocation>("Error querying node allocations", "/v1/node/" + path_id(id) + "/allocations"));
  if (!call.old && !call.has("short")) {
    show_allocated(call, node, allocs);
    if (!call.looks_back()) show_host_usage(call.context, call.api, node.id, call.has("stats"));
  }
  show_allocs(call, allocs);
  if (!call.old && call.has("verbose")) {
    show_attributes(call, "Attributes", node.attributes);
    show_attributes(call, "Meta", node.meta);
  }
  return 0;
}

core::Result<int> node_status(Call& call) {
  if (call.words.empty() && !call.has("self")) return offer_page(call, "clients"), list_nodes(call);
  TRY(const auto id, call.node("Error querying node info"));
  offer_page(call, "clients/" + path_id(id));
  return show_node(call, id);
}

}  // namespace

Commands node_commands() {
  return {
      {{"node status",
        "Lists nodes, or shows one",
        {"[node]"},
        {flag("self", "Use the node of the agent that receives the request."),
         flag("short", "Show only the node's own fields."),
         flag("allocs", "In the list, count running allocations."),
         flag("os", "In the list, name the operating systems."), flag("quiet", "List only the ids."), kFilter,
         kPerPage, kPageToken, flag("stats", "Show the host's resource usage for each CPU and disk."),
         kVerbose, kUi, kJson, kTemplate},
        "Lists the nodes, or shows one with its allocations. A node may be named by its name or by the "
        "beginning "
        "of its id.",
        {"node-status"}},
       node_status}};
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <cstdio>

#include "cli/alloc/shown_tasks.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_health.h"
#include "cli/common/monitor.h"
#include "cli/common/usage.h"
#include "cli/common/web_page.h"
#include "core/health/instance.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/check.h"

namespace cli {
namespace {

using core::model::Allocation;
using core::model::AllocMetric;
using Lines = std::vector<std::pair<std::string, std::string>>;

std::string word(std::string_view text) { return std::string(text); }
std::string count(std::int64_t n) { return std::to_string(n); }

// An allocation as v0.1.2 shows it. It may also be a failed placement, which later versions do not list as an
// allocation.
struct OldAllocation {
  core::AllocId id;
  std::string eval_id, name, node_id, job_id, client_status, client_description;
  AllocMetric metrics;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &OldAllocation::id);
    visit("EvalID", &OldAllocation::eval_id);
    visit("Name", &OldAllocation::name);
    visit("NodeID", &OldAllocation::node_id);
    visit("JobID", &OldAllocation::job_id);
    visit("ClientStatus", &OldAllocation::client_status);
    visit("ClientDescription", &OldAllocation::client_description);
    visit("Metrics", &OldAllocation::metrics);
  }
};

void show_old(const Call& call, const OldAllocation& alloc) {
  const auto& metric = alloc.metrics;
  call.out(call.key_values({{"ID", alloc.id.text},
                            {"EvalID", alloc.eval_id},
                            {"Name", alloc.name},
                            {"NodeID", alloc.node_id},
                            {"JobID", alloc.job_id},
                            {"ClientStatus", alloc.client_status},
                            {"ClientDescription", alloc.client_description},
                            {"NodesEvaluated", count(metric.nodes_evaluated)},
                            {"NodesFiltered", count(metric.nodes_filtered)},
                            {"NodesExhausted", count(metric.nodes_exhausted)},
                            {"AllocationTime", core::format_duration(metric.allocation_time)},
                            {"CoalescedFailures", count(metric.coalesced_failures)}}));
  call.out("\n==> Status");
  for (const auto& line : placement_lines(alloc.id, alloc.client_status, metric)) call.out(line);
}

std::string addresses(const core::model::Resources& resources) {
  std::string out;
  for (const auto& network : resources.networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        out += (out.empty() ? "" : ", ") + port.label + ": " + network.ip + ":" + host_ports_text(port);
  return out;
}

void show_group_ports(const Call& call, const Allocation& alloc) {
  std::vector<Row> rows{{"Label", "Dynamic", "Address"}};
  const auto tasks = alloc.task_states.unpack();
  const auto* presence = core::model::presence_in(tasks);
  const auto own = presence == nullptr ? std::string() : presence->address;
  if (!own.empty()) rows.push_back({"(group)", "yes", own});
  for (const auto& network : alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports) {
        auto address = (port.host_ip.empty() ? network.ip : port.host_ip) + ":" + host_ports_text(port);
        if (port.to > 0) address += " -> " + std::to_string(port.to);
        if (!network.publishes(port))
          address = own + ":" + std::to_string(port.to > 0 ? port.to : port.value) + " (not published)";
        rows.push_back({"*" + port.label, "yes", std::move(address)});
      }
  if (rows.size() == 1) return;
  const auto& mode = alloc.shared->networks.front().mode;
  call.out("\nAllocation Addresses" + (mode.empty() ? "" : " (mode = \"" + mode.text() + "\")") + "\n" +
           call.table(rows));
}

// `usage`: null if unknown.
void show_resources(const Call& call, const core::model::Resources& resources, std::int64_t disk_mb,
                    const TaskUsage* usage) {
  const auto size = [](std::int64_t mb) { return size_text(static_cast<std::uint64_t>(mb) << 20); };
  const auto used_cpu =
      usage == nullptr ? "" : count(static_cast<std::int64_t>(usage->cpu.total_ticks)) + "/";
  const auto used_memory = usage == nullptr ? "" : size_text(usage->memory.rss) + "/";
  std::vector<Row> rows{{"CPU", "Memory", "Disk", "Addresses"},
                        {used_cpu + count(resources.cpu) + " MHz", used_memory + size(resources.memory_mb),
                         size(disk_mb), addresses(resources)}};
  if (resources.memory_max_mb > 0) rows.push_back({"", "Max: " + size(resources.memory_max_mb), "", ""});
  call.out("Task Resources\n" + call.table(rows, {}, ""));
}

// `type`: "host" or "csi".
void show_mounts(const Call& call, const ShownTask& task, std::string_view type, const std::string& heading) {
  std::vector<Row> rows{{"ID", "Read Only"}};
  for (const auto& volume : task.mounted)
    if (volume.type == type) rows.push_back({volume.name, volume.read_only ? "true" : "false"});
  if (rows.size() > 1) call.out("\n" + heading + "\n" + call.table(rows));
}

// `usage`: null if unknown.
void show_task(const Call& call, const ShownTask& task, const Allocation& alloc, const TaskUsage* usage) {
  const auto& name = task.name;
  const auto& state = task.state;
  const auto lifecycle = task.lifecycle == "main" ? "" : " (" + task.lifecycle + ")";
  call.out("\nTask \"" + name + "\"" + lifecycle + " is \"" + word(core::to_word(state.state)) + "\"");
  if (const auto it = alloc.task_resources->find(name); it != alloc.task_resources->end())
    show_resources(call, it->second, alloc.shared->disk_mb, usage);
  if (const auto held = alloc.held->find(name); held != alloc.held->end()) {
    Lines own;
    if (!held->second.cores.empty()) own.emplace_back("Reserved Cores", held->second.cores.text());
    for (const auto& devices : held->second.devices)
      for (const auto& id : devices.ids)
        own.emplace_back("Device", devices.vendor + "/" + devices.type + "/" + devices.name + " " + id);
    call.out("\n" + call.key_values(own));
  }
  show_mounts(call, task, "host", "Host Volumes:");
  show_mounts(call, task, "csi", "CSI Volumes:");
  const auto or_na = [](core::Timestamp time) {
    return time.at.set() ? absolute_time(time.at) : std::string("N/A");
  };
  call.out("\nTask Events:\n" + call.key_values({{"Started At", or_na(state.started_at)},
                                                 {"Finished At", or_na(state.finished_at)},
                                                 {"Total Restarts", std::to_string(state.restarts)},
                                                 {"Last Restart", or_na(state.last_restart)}}));
  std::vector<Row> rows{{"Time", "Type", "Description"}};
  for (auto event = state.events.rbegin(); event != state.events.rend(); ++event)
    rows.push_back({absolute_time(event->time), event->type, event->display_message});
  call.out("\nRecent Events:\n" + call.table(rows));
}

void show_scores(const Call& call, const AllocMetric& metric) {
  std::vector<Row> rows{{"Node"}};
  if (!metric.score_meta.empty())
    for (const auto& [scorer, score] : metric.score_meta.front().scores) rows[0].push_back(scorer);
  rows[0].push_back("final score");
  const auto shown = [](double value) {
    char text[32];
    std::snprintf(text, sizeof text, "%.3g", value);
    return std::string(text);
  };
  for (const auto& meta : metric.score_meta) {
    Row row{meta.node.text};
    for (const auto& [scorer, score] : meta.scores) row.push_back(shown(score));
    row.push_back(shown(meta.norm_score));
    rows.push_back(std::move(row));
  }
  call.out("\nPlacement Metrics\n" + call.table(rows));
}

// From the node; if that does not answer, those that the servers know not to pass.
void show_checks(const Call& call, const Allocation& alloc) {
  const auto* group = alloc.job->group(alloc.task_group);
  const auto has_checks = [](const auto& owner) {
    return std::ranges::any_of(owner.services, [](const auto& service) { return !service.checks.empty(); });
  };
  if (group == nullptr || !(has_checks(*group) || std::ranges::any_of(group->tasks, has_checks))) return;
  std::vector<Row> rows{{"Service", "Task", "Name", "Mode", "Status"}};
  auto api = call.api;
  api.use_timeout(std::chrono::seconds(3));
  const auto reply = api.get("/v1/client/allocation/" + path_id(alloc.id.text) + "/checks");
  core::model::CheckResults results;
  if (reply.ok() && decode_shown(reply->body.root(), results).ok())
    for (const auto& [id, r] : results)
      rows.push_back({r.service, r.task.empty() ? "(group)" : r.task, r.check, r.mode,
                      std::string(core::to_word(r.status))});
  else
    for (const auto& [name, task] : alloc.task_states.unpack())
      for (const auto& check : task.checks)
        rows.push_back({check.service, name, check.check, "", check.pending ? "pending" : "failure"});
  if (rows.size() > 1) call.out("\nNomad Service Checks:\n" + call.table(std::move(rows)));
}

void show_modern(const Call& call, const Allocation& alloc) {
  const auto metrics = alloc.metrics.value();
  const bool verbose = call.has("verbose");
  Lines lines{{"ID", alloc.id.text},
              {"Eval ID", call.id(alloc.eval_id.text)},
              {"Name", alloc.name},
              {"Node ID", call.id(alloc.node_id.text)},
              {"Node Name", alloc.node_name},
              {"Job ID", alloc.job_id.text},
              {"Job Version", std::to_string(alloc.job_version)},
              {"Client Status", word(core::to_word(alloc.client_status))},
              {"Client Description", alloc.client_description},
              {"Desired Status", word(core::to_word(alloc.desired_status))},
              {"Desired Description", *alloc.desired_description},
              {"Created", call.time(alloc.create_time)},
              {"Modified", call.time(alloc.modify_time)}};
  if (!alloc.deployment_id->empty()) {
    lines.emplace_back("Deployment ID", call.id(alloc.deployment_id->text));
    lines.emplace_back("Deployment Health", !alloc.health.healthy   ? "unset"
                                            : *alloc.health.healthy ? "healthy"
                                                                    : "unhealthy");
    if (alloc.is_canary()) lines.emplace_back("Canary", "true");
  }
  if (!alloc.next_allocation->empty())
    lines.emplace_back("Replacement Alloc ID", call.id(alloc.next_allocation->text));
  if (!alloc.preempted_by->empty()) lines.emplace_back("Preempted By", call.id(alloc.preempted_by->text));
  for (const auto& victim : alloc.preempted_allocations)
    lines.emplace_back("Preempted Alloc ID", call.id(victim.text));
  if (verbose)
    lines.insert(lines.end(), {{"Evaluated Nodes", count(metrics.nodes_evaluated)},
                               {"Filtered Nodes", count(metrics.nodes_filtered)},
                               {"Exhausted Nodes", count(metrics.nodes_exhausted)},
                               {"Allocation Time", core::format_duration(metrics.allocation_time)},
                               {"Failures", count(metrics.coalesced_failures)}});
  if (const auto own = core::health::examine(alloc, call.context.now());
      !alloc.server_terminal() && !own.text.empty())
    lines.emplace_back("Trouble", own.text);
  if (const auto health = health_of(call.api, alloc.job_key()))
    lines.emplace_back("Job Health", health_text(*health));
  call.out(call.key_values(lines));
  show_group_ports(call, alloc);
  if (!alloc.client_terminal() && !call.looks_back()) show_checks(call, alloc);
  std::map<std::string, TaskUsage> usage;
  if (alloc.client_status == core::model::ClientStatus::running && !call.looks_back()) {
    auto asked = usage_of(call.api, alloc);
    if (asked.ok())
      usage = std::move(*asked);
    else
      call.say("\nCouldn't retrieve stats: " + asked.error().detail);
  }
  for (const auto& task : shown_tasks(alloc)) {
    const auto used = usage.find(task.name);
    show_task(call, task, alloc, used == usage.end() ? nullptr : &used->second);
    if (call.has("stats") && used != usage.end()) show_usage(call.context, used->second);
  }
  if (verbose) show_scores(call, metrics);
}

void show_short(const Call& call, const Allocation& alloc) {
  call.out(call.key_values({{"ID", alloc.id.text},
                            {"Name", alloc.name},
                            {"Created", call.time(alloc.create_time)},
                            {"Modified", call.time(alloc.modify_time)}}));
  std::vector<Row> rows{{"Name", "State", "Last Event", "Time", "Lifecycle"}};
  for (const auto& [name, lifecycle, state, mounted] : shown_tasks(alloc)) {
    const bool any = !state.events.empty();
    rows.push_back({name, word(core::to_word(state.state)), any ? state.events.back().type : "",
                    any ? absolute_time(state.events.back().time) : "", lifecycle});
  }
  call.out("\nTasks\n" + call.table(rows));
}

core::Result<int> alloc_status(Call& call) {
  constexpr auto kFailing = "Error querying allocation";
  if (call.words.empty()) {
    if (!call.as_data()) return call.misused("This command takes one argument: <allocation>");
    TRY(const auto all, call.get(kFailing, "/v1/allocations"));
    return call.show_data(all.body.root());
  }
  TRY(const auto id, call.resolve(kFailing, kAllocs));
  offer_page(call, "allocations/" + path_id(id));
  TRY(const auto reply, call.get(kFailing, "/v1/allocation/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  if (call.old) {
    TRY(const auto alloc, call.shown<OldAllocation>(kFailing, reply.body.root()));
    return show_old(call, alloc), 0;
  }
  TRY(auto alloc, call.shown<Allocation>(kFailing, reply.body.root()));
  TRY(auto job, call.shown<core::model::Job>(kFailing, reply.body.root().find("Job").value));
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  if (call.has("short"))
    show_short(call, alloc);
  else
    show_modern(call, alloc);
  return 0;
}

}  // namespace

Commands alloc_commands() {
  return {{{"alloc status",
            "Shows an allocation",
            {"[allocation]"},
            {flag("short", "Show only the task states."),
             flag("stats", "Show the tasks' current resource usage."), kVerbose, kUi, kJson, kTemplate},
            "Shows an allocation's node, task states and task events. -verbose adds the placement metrics. "
            "Without an allocation, -json and -t print all allocations.",
            {"alloc-status"}},
           alloc_status}};
}

}  // namespace cli

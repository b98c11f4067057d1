// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/plan.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits/maintenance.h"
#include "core/base/text/url.h"
#include "core/features/ingress/records.h"
#include "core/features/maintenance/server/node_work.h"
#include "core/model/node/advertised.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"

namespace core::maintenance {
namespace {

constexpr const char* kAllowCommand = "sudo nomad node allow maintenance";

Status check_request(const Request& request) {
  if (request.timeout != Duration::zero() &&
      (request.timeout < limits::kTurnTimeoutMin || request.timeout > limits::kTurnTimeoutMax))
    return invalid("the timeout must be between " + format_duration(limits::kTurnTimeoutMin) + " and " +
                   format_duration(limits::kTurnTimeoutMax));
  if (request.reboots != request.files.empty())
    return invalid(request.reboots ? "a reboot takes no files" : "an upgrade needs a package or a program");
  if (request.reboots ? request.batch != 0 : request.only_required)
    return invalid("Batch is only for an upgrade, and OnlyRequired only for a reboot");
  std::set<std::pair<std::string, bool>> kinds;
  for (const auto& file : request.files) {
    if (!is_program_digest(file.digest) || file.bytes == 0 || file.bytes > limits::kProgramBytesMax)
      return invalid(core::quoted(file.name) + " needs a SHA-256 digest in hex, and a size of at most 1 GiB");
    if (!kinds.emplace(file.architecture, file.package).second)
      return invalid(core::quoted(file.name) + " is the second " + (file.package ? "package" : "program") +
                     " for " + file.architecture);
  }
  return ok_status();
}

std::string why_left_out(const model::StateView& view, const Servers& servers, const Request& request,
                         const MachineStatus& machine) {
  if (!is_up(view, servers, machine)) return "it is down";
  if (request.reboots)
    return request.only_required && !machine.reboot_required ? "it asks for no reboot" : "";
  if (!machine.obstacle.empty() || request.file_for(machine) != nullptr) return machine.obstacle;
  return std::format("it needs the {} for {}", machine.packaged ? "package" : "single program",
                     machine.architecture);
}

std::string address_of(const model::NodePtr& node) {
  const auto address = node ? parse_host_port(node->http_addr, 1) : invalid("");
  return address.ok() ? address->host : "";
}

struct Row {
  PlannedMachine shown;
  NodeId node;
};

Row without_permission(std::string name, bool serves, const model::NodePtr& node) {
  const bool is_old = node && model::node_level(*node) < kOldestLevel;  // a record of old data
  return {{.name = std::move(name),
           .role = serves ? "server" : "client",
           .release = node ? model::node_release(*node) : "",
           .address = address_of(node),
           .left_out =
               is_old ? "its release cannot take part: upgrade it by hand" : "it has not allowed maintenance",
           .remedy = is_old ? "" : kAllowCommand},
          {}};
}

void add_others(const model::StateView& view, const Servers& servers,
                const std::vector<const Machine*>& allowed, std::vector<Row>& rows) {
  std::set<NodeId> nodes;
  std::set<ServerId> listed;
  for (const auto* machine : allowed)
    nodes.insert(machine->status.node), listed.insert(machine->status.server);
  view.each_node([&](const model::NodePtr& node) {
    if (nodes.contains(node->id)) return;
    const ServerId server{std::string(node->attributes.find(model::kServerAttribute).value_or(""))};
    const bool serves =
        std::ranges::count(servers, server, &ServerState::id) > 0 && listed.insert(server).second;
    rows.push_back(without_permission(node->name, serves, node));
  });
  for (const auto& server : servers)
    if (!listed.contains(server.id)) rows.push_back(without_permission(server.name, true, nullptr));
}

std::vector<Row> rows_for(const model::StateView& view, const Servers& servers, const Request& request) {
  auto allowed = machines_of(view, servers);
  if (!request.reboots)
    std::stable_partition(allowed.begin(), allowed.end(),
                          [](const Machine* one) { return !one->status.server.empty(); });
  std::vector<Row> rows;
  for (const auto* machine : allowed) {
    const auto& status = machine->status;
    rows.push_back({{.name = status.name,
                     .role = status.server.empty() ? "client" : "server",
                     .release = status.release,
                     .address = address_of(view.node(status.node)),
                     .left_out = why_left_out(view, servers, request, status)},
                    status.node});
  }
  add_others(view, servers, allowed, rows);
  std::stable_partition(rows.begin(), rows.end(), [](const Row& row) { return row.shown.left_out.empty(); });
  return rows;
}

std::string refusal_of(const Plan& plan, const Servers& servers, const Request& request) {
  if (const auto amiss = check_servers(servers); !amiss.empty())
    return amiss + ": bring it back or remove it first";
  for (const auto& machine : plan.machines)
    if (!request.reboots && machine.role == "server" && !machine.left_out.empty())
      return "all servers must take part in an upgrade, and " + machine.name + " cannot: " + machine.left_out;
  return plan.machines.empty() || !plan.machines.front().left_out.empty() ? "no machine takes part" : "";
}

void add_services(const model::StateView& view, Row& row) {
  Rng rng(0);  // only for the ids of moves that are not begun
  const auto work = work_on(view, row.node, rng);
  std::set<std::string> moving;
  for (const auto& alloc : work.instances) moving.insert(service_name(*alloc));
  for (const auto& move : work.volumes)
    for (const auto& volume : move.volumes) moving.insert("volume " + volume.name);
  row.shown.moving.assign(moving.begin(), moving.end());
  for (const auto& alloc : work.pausing) row.shown.pausing.push_back(service_name(*alloc));
  std::set<std::string> interrupted;
  for (const auto& alloc : work.interrupted)
    interrupted.insert(alloc->job_id.text + " (batch: begins again)");
  row.shown.pausing.insert(row.shown.pausing.end(), interrupted.begin(), interrupted.end());
}

Result<Plan> make_plan(const model::StateView& view, const Servers& servers, const Request& request,
                       std::size_t detailed) {
  TRY(check_request(request));
  Plan plan;
  if (const auto* other = campaign_of(view); other != nullptr && other->active()) {
    plan.resumes = other->stage == Stage::stopped && !request.reboots;
    if (!plan.resumes)
      return Error{
          Errc::conflict,
          other->stage == Stage::stopped
              ? "an upgrade is stopped: let it go on, or run `nomad cluster upgrade -undo`"
              : std::format("the {0} of the cluster is under way: `nomad cluster {0} -follow` shows it",
                            other->noun())};
  }
  for (auto& row : rows_for(view, servers, request)) {
    if (plan.machines.size() < detailed && row.shown.left_out.empty() && !row.node.empty())
      add_services(view, row);
    plan.machines.push_back(std::move(row.shown));
  }
  plan.refusal = refusal_of(plan, servers, request);
  for (const auto& server : servers) plan.servers.push_back(server.id);
  if (std::ranges::count(servers, true, &ServerState::voter) < 3 &&
      std::ranges::any_of(plan.machines,
                          [](const auto& one) { return one.role == "server" && one.left_out.empty(); }))
    plan.warnings.emplace_back(
        "With fewer than three servers, the cluster takes no commands while one of them restarts.");
  return plan;
}

}  // namespace

Result<Plan> plan_turns(const model::StateView& view, const Servers& servers, const Request& request) {
  return make_plan(view, servers, request, 0);
}

Result<Plan> plan_in_detail(const model::StateView& view, const Servers& servers, const Request& request) {
  if (!request.reboots) return plan_turns(view, servers, request);
  TRY(auto plan, make_plan(view, servers, request, limits::kRebootsDetailedMax));
  if (plan.machines.size() > limits::kRebootsDetailedMax &&
      plan.machines[limits::kRebootsDetailedMax].left_out.empty())
    plan.warnings.push_back(
        std::format("Services are listed only for the first {} machines.", limits::kRebootsDetailedMax));
  std::set<std::string> hosts;
  view.each_record_in({.prefix = ingress::kClaimRecords}, [&](const model::RecordPtr& record) {
    if (const auto* claim = model::contents_of<ingress::Claim>(*record))
      for (const auto& [host, secure] : claim->hosts) hosts.insert(host);
  });
  plan.hosts.assign(hosts.begin(), hosts.end());
  return plan;
}

}  // namespace core::maintenance

// SPDX-License-Identifier: MPL-2.0

#include <algorithm>
#include <format>

#include "core/features/network/server/network_command.h"
#include "core/model/network/modes.h"
#include "core/server/commands/commands.h"

namespace core::server {
namespace {

bool joins(const model::TaskGroup& group) { return model::cluster_network_of(group) != nullptr; }

// Also true before the scheduler has passed on the stop of its job.
bool is_ending(const model::Allocation& alloc, const model::StateView& view) {
  const auto job = view.job(alloc.job_key());
  return alloc.server_terminal() || !job || job->stop;
}

Status check_network_unused(const model::StateView& view) {
  std::string user, ending;
  view.each_job([&](const model::JobPtr& job) {
    if (user.empty() && !job->stop && job->status != model::JobStatus::dead &&
        std::ranges::any_of(job->groups, joins))
      user = std::format("job {} in namespace {}", core::quoted(job->id.text), core::quoted(job->ns));
  });
  view.each_node([&](const model::NodePtr& node) {
    if (!user.empty() || node->away()) return;
    for (const auto& alloc : view.pick_on(node->id, model::holds_room))
      if (const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
          group && joins(*group))
        (is_ending(*alloc, view) ? ending : user) = "an allocation on node " + core::quoted(node->name);
  });
  if (!user.empty()) return Error{Errc::conflict, user + " uses the cluster network: stop it first"};
  if (ending.empty()) return ok_status();
  // A switch would cut the connections that its tasks need to end cleanly.
  return Error{Errc::busy, ending + " is still stopping in the cluster network: try again when it has ended"};
}

// Nodes check their routes themselves, later. Their addresses are known now.
model::HostRoutes with_node_addresses(model::HostRoutes routes, const model::StateView& view) {
  view.each_node([&](const model::NodePtr& node) {
    const std::string_view advertised = node->http_addr;
    const auto detected = node->attributes.find("unique.network.ip-address").value_or("");
    for (const auto ip : {advertised.substr(0, advertised.rfind(':')), detected})
      if (model::ipv4_from_text(ip)) routes.push_back({std::string(ip) + "/32", "node " + node->name});
  });
  return routes;
}

Result<model::ClusterNetwork> switched_network(const SwitchNetwork& command, const model::StateView& view) {
  const auto present = model::ClusterNetwork::of(view);
  if (!command.enabled) {
    if (!command.range.empty()) return invalid("a range can only be given to switch the network on");
    return model::ClusterNetwork{false, present.range};
  }
  if (present.enabled && (command.range.empty() || command.range == present.range)) return present;
  const auto routes = with_node_addresses(command.routes, view);
  auto range = model::choose_range(command.range.empty() ? present.range : command.range, routes);
  if (!range.ok() && command.range.empty()) range = model::choose_range("", routes);
  if (!range.ok()) return range.error();
  std::size_t nodes = view.node_count();
  if (nodes > model::subnet_count(*range))
    return invalid(std::format("the range {} has subnets for {} nodes, and the cluster has {}", range->text(),
                               model::subnet_count(*range), nodes));
  return model::ClusterNetwork{true, range->text()};
}

}  // namespace

Result<Prepared> prepare(const SwitchNetwork& command, Setting& s) {
  const auto present = model::ClusterNetwork::of(s.view);
  TRY(const auto next, switched_network(command, s.view));
  if (next == present) return Prepared(Answer{});
  if (present.enabled) TRY(check_network_unused(s.view));
  const auto stored = s.view.record(model::kNetworkRecord);
  return Prepared(Write{
      model::RecordsChanged{.only_if = {{model::kNetworkRecord, stored ? stored->modify_index : Index{}}},
                            .records = {next.record()},
                            .removed = {}},
      Answer{}});
}

}  // namespace core::server

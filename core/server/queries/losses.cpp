// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/losses.h"

#include <algorithm>
#include <format>
#include <map>

#include "core/base/text/join.h"
#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

std::string with_namespace(const std::string& ns, const std::string& name) {
  return ns == "default" ? name : ns + "/" + name;
}

std::set<std::string> groups_elsewhere(const model::StateView& view, const model::JobKey& job,
                                       const std::set<NodeId>& nodes) {
  std::set<std::string> out;
  for (const auto& alloc : view.pick_of(job, model::is_live))
    if (!nodes.contains(alloc->node_id) && alloc->client_status != model::ClientStatus::unknown)
      out.insert(alloc->task_group);
  return out;
}

// Of the volumes in a node's configuration, only those count that a job writes to.
void add_configured_volumes(const model::StateView& view, const model::Node& node, Losses& out) {
  std::set<std::pair<std::string, std::string>> written;
  for (const auto& alloc : view.pick_on(node.id, model::is_live))
    for (const auto& [name, volume] : node.host_volumes)
      if (const auto* request = model::host_volume_request(*alloc, name);
          volume.id.empty() && request != nullptr && !request->read_only)
        written.emplace(alloc->ns, name);
  for (const auto& [ns, name] : written) out.volumes.push_back({ns, name});
}

}  // namespace

std::string JobLoss::text() const {
  auto out = "job " + with_namespace(job.ns, job.id.text);
  if (!urls.empty()) out += std::format(" ({})", join(urls, ", "));
  if (!stopped.empty()) out += std::format(" loses {}, which no other node can run", join(stopped, ", "));
  if (!interrupted.empty())
    out += std::format("{} lacks {} until another node takes over", stopped.empty() ? "" : ", and",
                       join(interrupted, ", "));
  const auto* also = stopped.empty() && interrupted.empty() ? "" : ", and";
  if (!fenced.empty())
    out += std::format("{} loses {}, since neither a standby nor the servers would renew its lease", also,
                       join(fenced, ", "));
  if (mixes_moments)
    out += std::format("{} gets its volumes back from different moments", fenced.empty() ? also : ", and");
  return out;
}

std::string VolumeLoss::text(WallTime now, const std::string& size) const {
  if (pinned)
    return "the paths of the node for which volume " + with_namespace(ns, name) + " stands have no copy";
  return "volume " + with_namespace(ns, name) + (size.empty() ? "" : " (" + size + ")") +
         (copy ? " loses the writes since " + copy->text(now) : " loses all data: it has no copy");
}

Losses losses_of(const model::StateView& before, const model::StateView& after,
                 const std::set<NodeId>& nodes) {
  Losses out;
  std::map<model::JobKey, std::set<std::string>> hit;
  for (const auto& id : nodes) {
    if (const auto node = before.node(id)) add_configured_volumes(before, *node, out);
    for (const auto& alloc : before.pick_on(id, model::is_live))
      hit[alloc->job_key()].insert(alloc->task_group);
  }
  for (const auto& [key, groups] : hit) {
    const auto job = before.job(key);
    if (!job || job->ends()) continue;
    JobLoss loss{key};
    const auto surviving = groups_elsewhere(before, key, nodes),
               replaced = groups_elsewhere(after, key, nodes);
    for (const auto& group : groups)
      if (!surviving.contains(group))
        (replaced.contains(group) ? loss.interrupted : loss.stopped).push_back(group);
    if (!loss.interrupted.empty() || !loss.stopped.empty()) out.jobs.push_back(std::move(loss));
  }
  call_hooks(&Feature::server, &FeatureTable::add_losses, before, after, nodes, out);
  std::ranges::sort(out.volumes, {}, [](const VolumeLoss& one) { return std::tie(one.ns, one.name); });
  return out;
}

}  // namespace core::server

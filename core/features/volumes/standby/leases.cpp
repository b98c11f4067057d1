// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/standby/leases.h"

#include <algorithm>

#include <map>
#include "core/base/id.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/node/advertised.h"
#include "core/model/volume/own_volumes.h"

namespace core::server {
namespace {

// True if the servers have no majority without the one on this node's machine.
bool has_needed_server(const model::NodePtr& node, const Setting& s) {
  if (!node || s.servers == nullptr || s.servers->voters() > 2) return false;
  const auto server = node->attributes.find(model::kServerAttribute);
  return server && s.servers->is_voter(ServerId{std::string(*server)});
}

// A job's first version has no standby yet, so each pair of nodes counts that the servers may choose.
model::NodePtr possible_dependence(const Setting& s) {
  model::NodePtr needed, other;
  s.view.each_node([&](const model::NodePtr& node) {
    if (node->takes_work()) (has_needed_server(node, s) ? needed : other) = node;
  });
  return other ? needed : nullptr;
}

}  // namespace

// The decision stands while the primary is down, because it could not confirm the end of a waiver.
void settle_lease(model::VolumeStandby& standby, const Setting& s) {
  const auto primary = s.view.node(standby.primary);
  if (!primary || primary->away()) return;
  const bool waived = !standby.pairing.empty() && has_needed_server(primary, s);
  if (waived && !standby.waived) standby.waiver = make_uuid(s.rng);
  standby.waived = waived;
  standby.depends_on_standby = !waived && has_needed_server(s.view.node(standby.node), s);
}

bool leaves_with_servers(const NodeId& node, const Setting& s) {
  constexpr Duration kShutdownEndsWithin = 3min;
  bool found = false;
  if (has_needed_server(s.view.node(node), s))
    model::each_volume_move(s.view, [&](const model::VolumeMove& move, Index) {
      found |= move.at_shutdown && move.source == node && s.now - move.changed.at < kShutdownEndsWithin;
    });
  return found;
}

void warn_of_dependence(const model::Job& job, const Setting& s, Answer& answer) {
  if (job.stop || s.servers == nullptr || s.servers->voters() > 2) return;
  std::map<std::string, bool> sources;  // whether the job asks for a standby
  for (const auto& group : job.groups)
    for (const auto& [label, request] : group.volumes)
      sources[request.source] |= request.create && request.create->standby;
  for (const auto& [name, asks] : sources) {
    const auto volumes = model::volumes_named(s.view, job.ns, name);
    const auto* standby = volumes.empty() ? nullptr : model::standby_of(s.view, volumes.front());
    if (!volumes.empty() && has_needed_server(s.view.node(volumes.front().node), s)) continue;
    const bool chosen = standby != nullptr && !standby->node.empty();
    const auto needed = chosen ? (standby->depends_on_standby ? s.view.node(standby->node) : nullptr)
                        : asks ? possible_dependence(s)
                               : nullptr;
    if (needed)
      return answer.warnings.push_back(
          (chosen ? "The standby of volume " + quoted(name) + " is on " + needed->name +
                        ", without which the servers have no majority. If that machine is lost"
                  : "The servers have no majority without " + needed->name + ". If the standby of volume " +
                        quoted(name) + " is there, and that machine is lost") +
          ", the volume's tasks are killed when their lease ends. Run three servers.");
  }
}

void warn_of_ineligible_standby(const NodeId& node, const model::StateView& view, Answer& answer) {
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    if (standby.node == node && standby.policy.failover)
      answer.warnings.push_back(
          "this node has the standby of " + standby.label() +
          ", which no longer takes over by itself; the servers choose another if a node fits");
  });
}

}  // namespace core::server

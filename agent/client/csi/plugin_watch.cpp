// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/plugin_watch.h"

#include <chrono>
#include <utility>

#include "agent/client/csi/capability.h"

namespace agent::client::csi {
namespace {

constexpr core::Duration kProbe = std::chrono::seconds(30);
// While the plugin starts, and while it is unhealthy.
constexpr core::Duration kProbeSoon = std::chrono::seconds(1), kProbeUnwell = std::chrono::seconds(5);
constexpr core::Duration kAnswerTime = std::chrono::seconds(10);

}  // namespace

PluginWatch::PluginWatch(net::uv::Loop& loop, PluginTask task, Hooks hooks)
    : loop_(loop),
      task_(std::move(task)),
      hooks_(std::move(hooks)),
      late_at_(loop.now() + task_.config.health_timeout),
      calls_(loop, task_.socket),
      next_(loop, [this] { probe(); }) {
  next_.arm(loop.now());
}

template <class Request>
void PluginWatch::ask(const Request& request, std::function<void(const typename Request::Response&)> then) {
  calls_.ask(request, kAnswerTime,
             [this, then = std::move(then)](const core::Result<typename Request::Response>& answer) {
               if (!answer.ok()) return unwell(answer.error());
               then(*answer);
             });
}

// After the plugin was unhealthy its capabilities are read again, because it may have been replaced by
// another version.
void PluginWatch::probe() {
  ask(Probe{}, [this](const ProbeResponse& answer) {
    if (answer.ready && !answer.ready->value)
      return unwell({core::Errc::unavailable, "Probe: the plugin is not ready yet"});
    if (healthy()) return next_.arm(loop_.now() + kProbe);
    learned_ = {};
    learned_.plugin_id = task_.config.id;
    learned_.alloc = task_.id.alloc;
    ask(GetPluginInfo{}, [this](const PluginInfo& plugin) {
      learned_.provider = plugin.name;
      learned_.provider_version = plugin.vendor_version;
      ask(GetPluginCapabilities{}, [this](const Capabilities<PluginCan>& can) {
        learned_.requires_controller = can.has(PluginCan::controller_service);
        learned_.requires_topologies = can.has(PluginCan::accessibility_constraints);
        ask_controller();
      });
    });
  });
}

// A plugin of type "monolith" may have no controller part; its capabilities tell.
void PluginWatch::ask_controller() {
  if (!task_.config.has_controller_half() ||
      (task_.config.type == core::model::CsiPluginType::monolith && !learned_.requires_controller))
    return ask_node();
  ask(ControllerGetCapabilities{}, [this](const Capabilities<ControllerCan>& can) {
    learned_.controller = core::model::CsiControllerInfo{
        .attach_detach = can.has(ControllerCan::publish_unpublish_volume),
        .read_only_attach = can.has(ControllerCan::publish_read_only),
        .create_delete = can.has(ControllerCan::create_delete_volume),
        .list_volumes = can.has(ControllerCan::list_volumes),
        .list_attached_nodes = can.has(ControllerCan::list_volumes_published_nodes)};
    ask_node();
  });
}

void PluginWatch::ask_node() {
  if (!task_.config.has_node_half()) return well();
  ask(NodeGetInfo{}, [this](const NodeGetInfo::Response& node) {
    if (node.node_id.empty())
      return unwell({core::Errc::corrupt, "NodeGetInfo: the plugin's response has no node ID"});
    auto& info = learned_.node.emplace();
    info.id = node.node_id;
    info.max_volumes = node.max_volumes;
    if (node.accessible_topology) info.accessible_topology = topology_of(*node.accessible_topology);
    ask(NodeGetCapabilities{}, [this](const Capabilities<NodeCan>& can) {
      learned_.node->requires_stage = can.has(NodeCan::stage_unstage_volume);
      well();
    });
  });
}

void PluginWatch::well() {
  next_.arm(loop_.now() + kProbe);
  learned_.healthy = true;
  learned_.health_description = "healthy";
  learned_.update_time = {loop_.wall()};
  info_ = learned_;
  hooks_.changed();
}

void PluginWatch::unwell(const core::Error& error) {
  next_.arm(loop_.now() + (info_ ? kProbeUnwell : kProbeSoon));
  if (healthy()) {
    info_->healthy = false;
    info_->health_description = error.detail;
    info_->update_time = {loop_.wall()};
    return hooks_.changed();
  }
  if (info_ || loop_.now() < late_at_) return;
  late_at_ = core::Instant::max();
  hooks_.late(error.detail);
}

}  // namespace agent::client::csi

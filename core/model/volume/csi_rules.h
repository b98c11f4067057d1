// SPDX-License-Identifier: MPL-2.0
// Rules for CSI volumes in the state: how they are stored, which allocations may claim one, and the life of a
// claim. The state machine applies these rules; schedulers and the leader check them beforehand.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/resources/csi.h"
#include "core/model/record.h"
#include "core/model/view.h"

namespace core::model {

// The key of the record that holds the volume.
RecordKey csi_key(std::string_view ns, std::string_view id);
Record to_record(const CsiVolume& volume);
CsiVolume csi_volume(const Record& record);
CsiVolumePtr find_csi_volume(const StateView& view, std::string_view ns, std::string_view id);
void each_csi_volume(const StateView& view,
                     const std::function<void(const CsiVolume&, const RecordPtr&)>& visit);

// Errc::invalid, with Nomad's text, if the volume cannot be registered, or created if `create`.
Status validate(const CsiVolume& volume, bool create);

bool only_reads(std::string_view access_mode);
bool has_many_writers(std::string_view access_mode);
// Whether the claim is that of the volume's only writer, and its node has not unmounted the volume.
bool holds_only_writer(const CsiClaim& claim);
// Why the volume cannot be claimed; empty if it can. Claims of allocations for which `ignored` is true do not
// count, because these allocations are about to stop.
std::string csi_refusal(const CsiVolume& volume, const CsiClaim& request,
                        const std::function<bool(const AllocId&)>& ignored);
// REQUIRES: csi_refusal() is empty. A claim that the allocation already has is kept, unless it failed.
void take_csi_claim(CsiVolume& volume, const AllocId& alloc, CsiClaim claim);
// Ends the allocation's claim, once it has the volume mounted nowhere. If the controller attached the volume,
// the claim stays as node_detached until the controller has detached it, unless other allocations on the same
// node still use the volume.
void release_csi_claim(CsiVolume& volume, const AllocId& alloc);
// The controller finished an attach, which serves all claims on that node that waited for it, or a detach. If
// it failed, `failure` has the reason.
void finish_csi_attach(CsiVolume& volume, const AllocId& alloc,
                       const std::map<std::string, std::string>& context, const std::string& failure);
void finish_csi_detach(CsiVolume& volume, const AllocId& alloc, const std::string& failure);

// A plugin, put together from the reports of all nodes.
struct CsiPlugin {
  std::string id, provider, version;
  bool controller_required = false;  // it has a controller half
  bool attaches = false;             // its controller attaches volumes to nodes
  std::map<NodeId, CsiPluginInfo> controllers, nodes;
  std::int64_t controllers_healthy = 0, nodes_healthy = 0;
  Index create_index, modify_index;
};
std::map<std::string, CsiPlugin> csi_plugins(const StateView& view);
// The node whose controller to use; empty if no controller is healthy.
NodeId csi_controller(const CsiPlugin& plugin);

}  // namespace core::model

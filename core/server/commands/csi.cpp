// SPDX-License-Identifier: MPL-2.0
// CSI volumes: registered and created by operators, claimed by clients, attached by controllers.
#include <algorithm>

#include "core/base/limits.h"
#include "core/model/stored_record.h"
#include "core/server/commands/commands.h"
#include "core/server/commands/csi_work.h"

namespace core::server {
namespace {

using model::CsiClaimState;
using model::CsiVolume;
using model::CsiVolumesChanged;
using model::CsiVolumeState;

constexpr Duration kListingKept = 10min;

const Error kVolumeNotFound{Errc::not_found, "volume not found"};

Result<CsiVolume> known_volume(const model::StateView& view, const std::string& ns, const std::string& id) {
  const auto volume = model::find_csi_volume(view, ns, id);
  if (!volume) return kVolumeNotFound;
  return *volume;
}

Result<model::CsiPlugin> known_plugin(const model::StateView& view, const std::string& id) {
  auto plugins = model::csi_plugins(view);
  const auto found = plugins.find(id);
  if (found == plugins.end()) return Error{Errc::rejected, "no CSI plugin named: " + id + " could be found"};
  return std::move(found->second);
}

Status check_controller(const model::CsiPlugin& plugin) {
  if (plugin.controllers.empty())
    return Error{Errc::rejected,
                 "CSI plugin " + plugin.id + " has no controller, which this operation needs"};
  if (model::csi_controller(plugin).empty())
    return Error{Errc::rejected, "CSI plugin " + plugin.id + " has no healthy controller"};
  return ok_status();
}

Prepared one_volume(CsiVolume volume) {
  CsiVolumesChanged event;
  event.volumes.push_back(std::move(volume));
  return Write{std::move(event), Answer{}};
}

// When a known volume is registered again, values that the new specification leaves out stay as they are.
void keep_what_is_known(CsiVolume& volume, const CsiVolume& stored) {
  if (volume.plugin_id != stored.plugin_id || volume.external_id != stored.external_id) return;
  if (volume.capacity == 0) volume.capacity = stored.capacity;
  if (volume.context.empty()) volume.context = stored.context;
  if (volume.topologies.empty()) volume.topologies = stored.topologies;
}

// If the plugin has a controller, that has to confirm that a registered volume exists.
Result<Prepared> enroll(CsiVolume volume, bool create, const Setting& s) {
  if (volume.name.empty()) volume.name = volume.id;
  TRY(model::validate(volume, create));
  TRY(const auto plugin, known_plugin(s.view, volume.plugin_id));
  const auto stored = model::find_csi_volume(s.view, volume.ns, volume.id);
  if (create && stored && stored->state != CsiVolumeState::failed)
    return Error{Errc::rejected, "volume exists: " + volume.id};
  if (!s.view.record({model::RecordKind::name_space, volume.ns}))
    return Error{Errc::rejected,
                 "volume " + quoted(volume.id) + " is in nonexistent namespace " + quoted(volume.ns)};
  if (stored) keep_what_is_known(volume, *stored);
  volume.provider = plugin.provider;
  volume.controller_required = plugin.attaches;
  volume.failure.clear();
  volume.state = CsiVolumeState::ready;
  if (create || !plugin.controllers.empty()) {
    TRY(check_controller(plugin));
    volume.state = create ? CsiVolumeState::creating : CsiVolumeState::validating;
  }
  // A volume with claims is known to work: it stays ready, and is not validated again.
  if (stored && !stored->claims.empty()) volume.state = CsiVolumeState::ready;
  return one_volume(std::move(volume));
}

Result<Prepared> remove_stored(const ChangeCsiVolume& command, const Setting& s) {
  TRY(auto volume, known_volume(s.view, command.volume.ns, command.volume.id));
  if (std::any_of(volume.claims.begin(), volume.claims.end(),
                  [](const auto& claim) { return claim.second.state != CsiClaimState::failed; }))
    return Error{Errc::rejected, "volume in use: " + volume.id};
  if (volume.state == CsiVolumeState::creating)
    return Error{Errc::rejected, "volume " + volume.id + " is still being created"};
  if (volume.external_id.empty()) {  // it was never created: there is nothing to delete in the storage
    CsiVolumesChanged event;
    event.removed.push_back({{volume.ns, volume.id, {}}, false});
    return Prepared(Write{std::move(event), Answer{}});
  }
  TRY(const auto plugin, known_plugin(s.view, volume.plugin_id));
  TRY(check_controller(plugin));
  volume.state = CsiVolumeState::deleting;
  volume.failure.clear();
  return one_volume(std::move(volume));
}

// Releases the claims that ended allocations left on the node. Refused while an allocation there still runs,
// unless the node is away: then the operator vouches that it does not.
Result<Prepared> detach(const ChangeCsiVolume& command, const Setting& s) {
  TRY(const auto volume, known_volume(s.view, command.volume.ns, command.volume.id));
  const auto node = s.view.node(command.node);
  CsiVolumesChanged event;
  for (const auto& [id, claim] : volume.claims) {
    if (claim.node != command.node) continue;
    const auto alloc = s.view.alloc(id);
    if (alloc && !alloc->client_terminal() && node && !node->away())
      return Error{Errc::rejected, "volume in use: " + volume.id + " by allocation " + id.text};
    event.released.push_back({volume.ns, volume.id, id});
  }
  if (event.released.empty())
    return Error{Errc::not_found, "volume " + volume.id + " is not attached to node " + command.node.text};
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> list_storage(const ChangeCsiVolume& command, const Setting& s) {
  TRY(const auto plugin, known_plugin(s.view, command.volume.plugin_id));
  TRY(check_controller(plugin));
  CsiVolumesChanged event;
  s.view.each_record(model::RecordKind::csi_listing, [&](const model::RecordPtr& record) {
    const auto listing = model::decode_record<CsiListing>(*record);
    if (!listing.ok() || s.now - listing->asked > kListingKept) event.listings_done.push_back(key(*record));
  });
  CsiListing request;
  request.verb = command.verb;
  request.plugin_id = plugin.id;
  request.snapshot = command.snapshot;
  request.max_entries = command.max_entries;
  request.starting_token = command.next_token;
  request.asked = s.now;
  event.listings.push_back({.kind = model::RecordKind::csi_listing,
                            .name = command.volume.id,
                            .doc = {to_json(request)},
                            .create_index = {},
                            .modify_index = {}});
  return Prepared(Write{std::move(event), Answer{}});
}

const model::Volume* csi_request_of(const model::Allocation& alloc, const std::string& name) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return nullptr;
  const auto found = group->volumes.find(name);
  return found == group->volumes.end() || found->second.type != model::VolumeType::csi ? nullptr
                                                                                       : &found->second;
}

Result<model::CsiClaim> claim_for(const model::Volume& request, const CsiVolume& volume,
                                  const model::Node& node) {
  model::CsiClaim claim;
  claim.node = node.id;
  const auto plugin = node.csi_nodes->find(volume.plugin_id);
  if (plugin == node.csi_nodes->end() || !plugin->second.node)
    return Error{Errc::unavailable,
                 "CSI plugin " + volume.plugin_id + " is missing from client " + node.id.text};
  claim.external_node_id = plugin->second.node->id;
  claim.write = !request.read_only;
  claim.mode = {request.access_mode, request.attachment_mode};
  TRY(claim.mount_options, model::mount_options_of(request));
  if (!claim.mount_options) claim.mount_options = volume.mount_options;
  return claim;
}

Result<CsiVolume> finished(CsiVolume volume, const ReportCsiWork& report, CsiVerb verb) {
  volume.failure = report.error.substr(0, limits::kVolumeErrorBytesMax);
  const bool done = report.error.empty();
  volume.state = done || verb == CsiVerb::remove ? CsiVolumeState::ready : CsiVolumeState::failed;
  if (!done || verb != CsiVerb::create) return volume;
  if (report.external_id.empty()) return invalid("the created volume has no external ID");
  volume.external_id = report.external_id;
  volume.capacity = report.capacity;
  volume.context = report.context;
  volume.topologies = report.topologies;
  return volume;
}

CsiVolumesChanged::Key claim_key(const CsiVolume& volume, const AllocId& alloc) {
  return {volume.ns, volume.id, alloc};
}

std::optional<CsiVerb> pending(const CsiVolume& volume, const CsiWorkName& work) {
  const auto is = [&](CsiVolumeState state) { return volume.state == state; };
  const bool wanted = (work.verb == CsiVerb::create && is(CsiVolumeState::creating)) ||
                      (work.verb == CsiVerb::validate && is(CsiVolumeState::validating)) ||
                      (work.verb == CsiVerb::remove && is(CsiVolumeState::deleting));
  if (wanted) return work.verb;
  const auto claim = volume.claims.find(work.alloc);
  if (claim == volume.claims.end()) return std::nullopt;
  const auto state = claim->second.state;
  if (work.verb == CsiVerb::attach && state == CsiClaimState::attaching) return work.verb;
  if (work.verb == CsiVerb::detach && state == CsiClaimState::node_detached) return work.verb;
  return std::nullopt;
}

Result<Prepared> report_listing(ReportCsiWork& report, const model::Record& record) {
  TRY(auto listing, model::decode_record<CsiListing>(record));
  listing.done = true;
  listing.error = report.error.substr(0, limits::kVolumeErrorBytesMax);
  listing.volumes = std::move(report.volumes);
  listing.snapshots = std::move(report.snapshots);
  listing.next_token = std::move(report.next_token);
  auto next = record;
  next.doc.text = to_json(listing);
  CsiVolumesChanged event;
  event.listings.push_back(std::move(next));
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace

Result<Prepared> prepare(ChangeCsiVolume&& command, Setting& s) {
  switch (command.operation) {
    case CsiOperation::enroll:
    case CsiOperation::create:
      return enroll(std::move(command.volume), command.operation == CsiOperation::create, s);
    case CsiOperation::deregister: {
      CsiVolumesChanged event;
      event.removed.push_back({{command.volume.ns, command.volume.id, {}}, command.force});
      return Prepared(Write{std::move(event), Answer{}});
    }
    case CsiOperation::remove:
      return remove_stored(command, s);
    case CsiOperation::detach:
      return detach(command, s);
    case CsiOperation::list:
      return list_storage(command, s);
    case CsiOperation::forget_list: {
      CsiVolumesChanged event;
      event.listings_done.push_back({model::RecordKind::csi_listing, command.volume.id});
      return Prepared(Write{std::move(event), Answer{}});
    }
  }
  UNREACHABLE();
}

// Refusals that may pass without an operator are Errc::unavailable: the client asks again.
Result<Prepared> prepare(const ClaimCsiVolume& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  const auto alloc = s.view.alloc(command.alloc);
  if (!alloc || alloc->node_id != command.node || alloc->client_terminal())
    return Error{Errc::not_found, "allocation not found"};
  const auto* const request = csi_request_of(*alloc, command.volume);
  if (request == nullptr)
    return Error{Errc::not_found, "the group has no CSI volume " + quoted(command.volume)};
  const auto id = model::volume_source_of(*request, alloc->name);
  const auto volume = model::find_csi_volume(s.view, alloc->ns, id);
  if (!volume) return Error{Errc::not_found, "missing CSI Volume " + id};
  TRY(auto claim, claim_for(*request, *volume, *node));
  const auto known = volume->claims.find(alloc->id);
  if (known != volume->claims.end() && known->second.state != CsiClaimState::failed &&
      (known->second.write || !claim.write)) {
    if (known->second.state != CsiClaimState::node_detached) return Prepared(Answer{});
    return Error{Errc::unavailable, "volume " + id + " is being detached"};
  }
  if (auto why = model::csi_refusal(*volume, claim, [](const auto&) { return true; }); !why.empty())
    return Error{volume->state == CsiVolumeState::ready ? Errc::rejected : Errc::unavailable, std::move(why)};
  if (auto why = model::csi_refusal(*volume, claim, [&](const auto& other) { return other == alloc->id; });
      !why.empty())
    return Error{Errc::unavailable, std::move(why)};
  CsiVolumesChanged event;
  event.claimed.push_back({claim_key(*volume, alloc->id), std::move(claim)});
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(const UnpublishCsiVolume& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  const auto volume = model::find_csi_volume(s.view, command.ns, command.volume_id);
  if (!volume) return Prepared(Answer{});
  const auto claim = volume->claims.find(command.alloc);
  if (claim == volume->claims.end() || claim->second.state == CsiClaimState::node_detached)
    return Prepared(Answer{});
  if (claim->second.node != node->id)
    return Error{Errc::denied, "allocation " + command.alloc.text + " is not on this node"};
  CsiVolumesChanged event;
  event.released.push_back(claim_key(*volume, command.alloc));
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(ReportCsiWork&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  const auto work = csi_work_name(command.id);
  if (!work) return invalid("no such pending controller request: " + quoted(command.id));
  const bool list = is_about_storage(work->verb);
  const auto record =
      s.view.record({list ? model::RecordKind::csi_listing : model::RecordKind::csi_volume, work->record});
  if (!record) return Prepared(Answer{});
  TRY(const auto listing,
      list ? model::decode_record<CsiListing>(*record) : Result<CsiListing>(CsiListing{}));
  const auto plugin = list ? listing.plugin_id : model::csi_volume(*record).plugin_id;
  if (!node->csi_controllers->contains(plugin))
    return Error{Errc::denied, "this node has no controller of CSI plugin " + plugin};
  if (list) return report_listing(command, *record);
  const auto volume = model::csi_volume(*record);
  if (!pending(volume, *work)) return Prepared(Answer{});
  CsiVolumesChanged event;
  const auto failure = command.error.substr(0, limits::kVolumeErrorBytesMax);
  if (work->verb == CsiVerb::attach) {
    event.attached.push_back({claim_key(volume, work->alloc), std::move(command.publish_context), failure});
  } else if (work->verb == CsiVerb::detach) {
    event.detached.push_back({claim_key(volume, work->alloc), {}, failure});
  } else if (work->verb == CsiVerb::remove && failure.empty()) {
    event.removed.push_back({claim_key(volume, {}), false});
  } else {
    TRY(auto next, finished(volume, command, work->verb));
    event.volumes.push_back(std::move(next));
  }
  return Prepared(Write{std::move(event), Answer{}});
}

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// CSI volumes and plugins in the form of the API. Secrets are left out, and mount flags, which may hold some,
// are redacted.
#include <algorithm>
#include <set>

#include "core/base/json_members.h"
#include "core/filter/filter.h"
#include "core/model/stored_record.h"
#include "core/server/commands/csi_work.h"
#include "core/server/queries/list_page.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

using model::CsiClaimState;
using model::CsiPlugin;
using model::CsiVolume;
using Plugins = std::map<std::string, CsiPlugin>;

bool counts(const model::CsiClaim& claim) { return claim.state != CsiClaimState::failed; }

std::int64_t count_claims(const CsiVolume& volume, bool write) {
  return std::count_if(volume.claims.begin(), volume.claims.end(), [&](const auto& claim) {
    return counts(claim.second) && claim.second.write == write;
  });
}

void add_health(JsonMembers& out, const CsiPlugin& plugin) {
  out.add("ControllersHealthy", plugin.controllers_healthy)
      .add("ControllersExpected", plugin.controllers.size())
      .add("NodesHealthy", plugin.nodes_healthy)
      .add("NodesExpected", plugin.nodes.size());
}

void add_common(JsonMembers& out, const CsiVolume& volume, const model::Record& record,
                const Plugins& plugins) {
  const auto known = plugins.find(volume.plugin_id);
  const auto plugin = known == plugins.end() ? CsiPlugin{} : known->second;
  const bool schedulable = volume.state == model::CsiVolumeState::ready && plugin.nodes_healthy > 0 &&
                           (!volume.controller_required || plugin.controllers_healthy > 0);
  const auto claim = std::find_if(volume.claims.begin(), volume.claims.end(),
                                  [](const auto& c) { return counts(c.second); });
  const auto mode = claim == volume.claims.end() ? model::CsiCapability{} : claim->second.mode;
  out.add("ID", volume.id)
      .add("Name", volume.name)
      .add("ExternalID", volume.external_id)
      .add("Namespace", volume.ns)
      .add("Topologies", volume.topologies)
      .add("AccessMode", mode.access_mode)
      .add("AttachmentMode", mode.attachment_mode)
      .add("CurrentReaders", count_claims(volume, false))
      .add("CurrentWriters", count_claims(volume, true))
      .add("Schedulable", schedulable)
      .add("State", volume.state)
      .add("Failure", volume.failure)
      .add("PluginID", volume.plugin_id)
      .add("Provider", volume.provider)
      .add("ProviderVersion", plugin.version)
      .add("ControllerRequired", volume.controller_required)
      .null("ResourceExhausted")
      .add("CreateIndex", record.create_index)
      .add("ModifyIndex", record.modify_index)
      .add("CreateTime", volume.create_time)
      .add("ModifyTime", volume.modify_time);
  add_health(out, plugin);
}

void write_allocs(json::Writer& w, const std::vector<AllocId>& ids, const model::StateView& view) {
  w.begin_array();
  for (const auto& id : ids)
    if (const auto alloc = view.alloc(id))
      w.raw(model::alloc_stub_to_api(*alloc, alloc->job ? alloc->job->type.text() : ""));
  w.end_array();
}

// Nomad's own clients need only the ids here: they read the allocations from the member "Allocations".
void write_ids(json::Writer& w, const CsiVolume& volume, bool write) {
  w.begin_object();
  for (const auto& [alloc, claim] : volume.claims) {
    if (!counts(claim) || claim.write != write) continue;
    w.key(alloc.text);
    w.null();
  }
  w.end_object();
}

std::optional<model::CsiMountOptions> without_flags(std::optional<model::CsiMountOptions> options) {
  if (options && !options->mount_flags.empty()) options->mount_flags = {"[REDACTED]"};
  return options;
}

std::string volume_json(const CsiVolume& volume, const model::Record& record, const model::StateView& view) {
  json::Writer w;
  {
    JsonMembers out(w);
    add_common(out, volume, record, model::csi_plugins(view));
    out.add("MountOptions", without_flags(volume.mount_options))
        .null("Secrets")
        .add("Parameters", volume.parameters)
        .add("Context", volume.context)
        .add("Capacity", volume.capacity)
        .add("RequestedCapacityMin", volume.capacity_min)
        .add("RequestedCapacityMax", volume.capacity_max)
        .add("RequestedCapabilities", volume.capabilities)
        .add("CloneID", volume.clone_id)
        .add("SnapshotID", volume.snapshot_id)
        .add("RequestedTopologies", volume.requested_topologies);
    write_ids(out.under("ReadAllocs"), volume, false);
    write_ids(out.under("WriteAllocs"), volume, true);
    std::vector<AllocId> allocs;
    for (const auto& [alloc, claim] : volume.claims)
      if (counts(claim)) allocs.push_back(alloc);
    write_allocs(out.under("Allocations"), allocs, view);
  }
  return w.take();
}

void add_plugin(JsonMembers& out, const CsiPlugin& plugin) {
  out.add("ID", plugin.id)
      .add("Provider", plugin.provider)
      .add("ControllerRequired", plugin.controller_required)
      .add("CreateIndex", plugin.create_index)
      .add("ModifyIndex", plugin.modify_index);
  add_health(out, plugin);
}

// A plugin in a list, where filters see the same members as the answer has.
struct PluginStub {
  std::string id, provider;
  bool controller_required = false;
  Index create_index, modify_index;
  std::int64_t controllers_healthy = 0, controllers_expected = 0, nodes_healthy = 0, nodes_expected = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PluginStub::id);
    visit("Provider", &PluginStub::provider);
    visit("ControllerRequired", &PluginStub::controller_required);
    visit("CreateIndex", &PluginStub::create_index);
    visit("ModifyIndex", &PluginStub::modify_index);
    visit("ControllersHealthy", &PluginStub::controllers_healthy);
    visit("ControllersExpected", &PluginStub::controllers_expected);
    visit("NodesHealthy", &PluginStub::nodes_healthy);
    visit("NodesExpected", &PluginStub::nodes_expected);
  }
};

PluginStub stub_of(const CsiPlugin& plugin) {
  return {.id = plugin.id,
          .provider = plugin.provider,
          .controller_required = plugin.controller_required,
          .create_index = plugin.create_index,
          .modify_index = plugin.modify_index,
          .controllers_healthy = plugin.controllers_healthy,
          .controllers_expected = std::ssize(plugin.controllers),
          .nodes_healthy = plugin.nodes_healthy,
          .nodes_expected = std::ssize(plugin.nodes)};
}

void add_halves(JsonMembers& out, const CsiPlugin& plugin) {
  out.add("Version", plugin.version).add("Controllers", plugin.controllers).add("Nodes", plugin.nodes);
}

QueryAnswer csi_answer(std::string json, Index index) {
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(std::move(json));
  out.index = std::max(index, Index{1});
  return out;
}
QueryAnswer no_csi_answer(Index index) {
  QueryAnswer out;
  out.index = std::max(index, Index{1});
  return out;
}

// Plugins are part of the nodes, so a change of any node may change them.
Index nodes_index(const model::StateView& view) {
  Index out;
  view.each_node([&](const model::NodePtr& node) { out = std::max(out, node->modify_index); });
  return out;
}

bool is_asked_for(const CsiVolume& volume, const Query& query, const ListCsiVolumes& request) {
  if (query.ns != "*" && volume.ns != query.ns) return false;
  if (!volume.id.starts_with(query.prefix) || !volume.plugin_id.starts_with(request.plugin)) return false;
  return request.node.empty() ||
         std::any_of(volume.claims.begin(), volume.claims.end(), [&](const auto& claim) {
           return counts(claim.second) && claim.second.node.text.starts_with(request.node);
         });
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListCsiVolumes& request,
                                const Query& query) {
  std::optional<filter::Filter> filter;
  if (!query.filter.empty()) {
    TRY(filter, filter::Filter::parse(query.filter));
  }
  const auto plugins = model::csi_plugins(view);
  std::vector<std::pair<CsiVolume, model::RecordPtr>> chosen;
  Status status = Unit{};
  model::each_csi_volume(view, [&](const CsiVolume& volume, const model::RecordPtr& record) {
    if (!status.ok() || !is_asked_for(volume, query, request)) return;
    const auto wanted = filter ? filter->matches(volume) : Result<bool>(true);
    if (!wanted.ok())
      status = wanted.error();
    else if (*wanted)
      chosen.emplace_back(volume, record);
  });
  TRY(status);
  if (query.reverse) std::reverse(chosen.begin(), chosen.end());
  // Names are compared, because the volume with which the page was to begin may be gone.
  const auto begins = [&](const auto& one) {
    return query.reverse ? one.second->name <= query.next_token : one.second->name >= query.next_token;
  };
  auto at = query.next_token.empty() ? chosen.begin() : std::find_if(chosen.begin(), chosen.end(), begins);
  json::Writer w;
  std::string next;
  w.begin_array();
  for (std::uint64_t listed = 0; at != chosen.end(); ++at, ++listed) {
    if (query.per_page > 0 && listed == query.per_page) {
      next = at->second->name;
      break;
    }
    JsonMembers out(w);
    add_common(out, at->first, *at->second, plugins);
  }
  w.end_array();
  auto answer = csi_answer(w.take(), view.records_index());
  answer.next_token = std::move(next);
  return answer;
}

Result<QueryAnswer> view_answer(const model::StateView& view, const GetCsiVolume& request,
                                const Query& query) {
  const auto record = view.record(model::csi_key(query.ns, request.id));
  if (!record) return no_csi_answer(view.records_index());
  return csi_answer(volume_json(model::csi_volume(*record), *record, view), view.records_index());
}

std::string csi_plugin_json(const CsiPlugin& plugin) {
  json::Writer w;
  {
    JsonMembers out(w);
    add_plugin(out, plugin);
    add_halves(out, plugin);
  }
  return w.take();
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListCsiPlugins&, const Query& query) {
  std::vector<PluginStub> all;
  for (const auto& [id, plugin] : model::csi_plugins(view)) all.push_back(stub_of(plugin));
  TRY(auto page, list_page(std::move(all), query));
  auto answer = csi_answer(page.items.empty() ? "[]" : to_json(page.items), nodes_index(view));
  answer.next_token = std::move(page.next_token);
  return answer;
}

Result<QueryAnswer> view_answer(const model::StateView& view, const GetCsiPlugin& request, const Query&) {
  const auto plugins = model::csi_plugins(view);
  const auto found = plugins.find(request.id);
  if (found == plugins.end()) return no_csi_answer(nodes_index(view));
  const auto& plugin = found->second;
  std::set<AllocId> allocs;
  for (const auto* half : {&plugin.controllers, &plugin.nodes})
    for (const auto& [node, info] : *half) allocs.insert(info.alloc);
  if (request.namespaces) {
    const auto& readable = *request.namespaces;
    std::erase_if(allocs, [&](const AllocId& id) {
      const auto alloc = view.alloc(id);
      return !alloc || std::find(readable.begin(), readable.end(), alloc->ns) == readable.end();
    });
  }
  json::Writer w;
  {
    JsonMembers out(w);
    add_plugin(out, plugin);
    add_halves(out, plugin);
    write_allocs(out.under("Allocations"), {allocs.begin(), allocs.end()}, view);
  }
  return csi_answer(w.take(), nodes_index(view));
}

Result<QueryAnswer> view_answer(const model::StateView& view, const GetCsiListing& request, const Query&) {
  const auto record = view.record({model::RecordKind::csi_listing, request.id});
  if (!record) return no_csi_answer(view.records_index());
  TRY(const auto listing, model::decode_record<CsiListing>(*record));
  if (!listing.done) return no_csi_answer(view.records_index());
  return csi_answer(to_json(listing), view.records_index());
}

}  // namespace core::server

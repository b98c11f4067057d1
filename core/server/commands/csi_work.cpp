// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/csi_work.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/model/stored_record.h"

namespace core::server {
namespace {

using model::CsiClaimState;
using model::CsiVolumeState;

std::optional<CsiVerb> verb_for(CsiVolumeState state) {
  switch (state) {
    case CsiVolumeState::creating:
      return CsiVerb::create;
    case CsiVolumeState::validating:
      return CsiVerb::validate;
    case CsiVolumeState::deleting:
      return CsiVerb::remove;
    case CsiVolumeState::ready:
    case CsiVolumeState::failed:
      return std::nullopt;
  }
  UNREACHABLE();
}

// Most volumes have no work, and need not be copied.
bool may_have_work(const model::Record& record) {
  const auto* volume = model::contents_of<model::CsiVolume>(record);
  if (volume == nullptr) return true;
  const bool settled = volume->state == CsiVolumeState::ready || volume->state == CsiVolumeState::failed;
  return !settled || std::any_of(volume->claims.begin(), volume->claims.end(), [](const auto& claim) {
    return claim.second.state == model::CsiClaimState::attaching ||
           claim.second.state == model::CsiClaimState::node_detached;
  });
}

class WorkList {
 public:
  std::vector<CsiWork> take() { return std::move(out_); }

  void add(const model::CsiVolume& volume, const std::string& record) {
    auto bare = volume;
    bare.claims.clear();
    if (const auto verb = verb_for(volume.state)) put(*verb, {}, record, bare);
    // One step for each node at a time: no attaching while the volume is being detached from the node.
    std::set<NodeId> busy;
    for (const auto wanted : {CsiClaimState::node_detached, CsiClaimState::attaching})
      for (const auto& [alloc, claim] : volume.claims) {
        if (claim.state != wanted || !busy.insert(claim.node).second) continue;
        put(wanted == CsiClaimState::attaching ? CsiVerb::attach : CsiVerb::detach, alloc, record, bare);
        out_.back().claim = claim;
      }
  }

  void add(const CsiListing& listing, const std::string& record) {
    model::CsiVolume none;
    none.id = record;  // by which the secrets of the request are found
    none.plugin_id = listing.plugin_id;
    put(listing.verb, {}, record, none);
    out_.back().snapshot = listing.snapshot;
    out_.back().max_entries = listing.max_entries;
    out_.back().starting_token = listing.starting_token;
  }

 private:
  void put(CsiVerb verb, const AllocId& alloc, const std::string& record, const model::CsiVolume& volume) {
    auto& work = out_.emplace_back();
    work.id = to_text({verb, alloc, record});
    work.verb = verb;
    work.plugin_id = volume.plugin_id;
    work.volume = volume;
  }

  std::vector<CsiWork> out_;
};

}  // namespace

std::string to_text(const CsiWorkName& name) {
  return std::string(to_word(name.verb)) + " " + (name.alloc.empty() ? "-" : name.alloc.text) + " " +
         name.record;
}

std::optional<CsiWorkName> csi_work_name(std::string_view text) {
  const auto first = text.find(' ');
  const auto second = first == text.npos ? text.npos : text.find(' ', first + 1);
  if (second == text.npos) return std::nullopt;
  const auto verb = from_word<CsiVerb>(text.substr(0, first));
  if (!verb) return std::nullopt;
  const auto alloc = text.substr(first + 1, second - first - 1);
  return CsiWorkName{*verb, AllocId{alloc == "-" ? "" : std::string(alloc)},
                     std::string(text.substr(second + 1))};
}

std::vector<CsiWork> csi_work(const model::StateView& view, const NodeId& node) {
  const auto self = view.node(node);
  if (!self || self->csi_controllers->empty()) return {};
  // Built when the first work is found: it takes all nodes, and mostly there is none.
  std::optional<std::map<std::string, model::CsiPlugin>> plugins;
  const auto is_ours = [&](const std::string& plugin) {
    if (!self->csi_controllers->contains(plugin)) return false;
    if (!plugins) plugins = model::csi_plugins(view);
    return model::csi_controller((*plugins)[plugin]) == node;
  };
  WorkList out;
  view.each_record(model::RecordKind::csi_volume, [&](const model::RecordPtr& record) {
    if (!may_have_work(*record)) return;
    const auto volume = model::csi_volume(*record);
    if (is_ours(volume.plugin_id)) out.add(volume, record->name);
  });
  view.each_record(model::RecordKind::csi_listing, [&](const model::RecordPtr& record) {
    const auto listing = model::decode_record<CsiListing>(*record);
    if (listing.ok() && !listing->done && is_ours(listing->plugin_id)) out.add(*listing, record->name);
  });
  return out.take();
}

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The commands of volume_copy_api.h, and a node's orders about its copies.
#include <algorithm>

#include "core/features/volumes/copies/adoption.h"
#include "core/features/volumes/copies/trash.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/settings/epochs.h"
#include "core/model/volume/instance_volumes.h"
#include "core/model/volume/own_volumes.h"
#include "core/procedures/locks.h"

namespace core::server {

namespace {

Prepared store_copies(const model::NodeCopies& copies, const model::StateView& view) {
  auto record = model::to_record(copies);
  const auto stored = view.record(key(record));
  model::RecordsChanged event;
  event.only_if = {{key(record), stored ? stored->modify_index : Index{}}};
  event.records = {std::move(record)};
  return Write{std::move(event), Answer{}};
}

Result<ListedTrash> trash_entry(const std::string& ns, const std::string& id, const model::StateView& view) {
  for (auto& entry : listed_trash(view))
    if (entry.id == id && entry.volume.ns == ns) return std::move(entry);
  return Error{Errc::not_found, "the trash has no entry " + quoted(id)};
}

Survey survey_of(const std::string& ns, const std::string& id, const model::StateView& view) {
  const auto key = model::dynamic_host_volume_key(ns, id);
  auto out = survey_copies(view)[key];
  out.volume = view.get<model::DynamicHostVolume>(key.name);
  return out;
}

Result<Prepared> adopt_for_operator(const Survey& survey, const NodeId& id,
                                    const model::DynamicHostVolume& data, model::VolumeOrigin origin,
                                    Setting& s) {
  if (const auto node = s.view.node(id); node && node->away())
    return Error{Errc::rejected, "node " + node->name + " is down"};
  TRY(procedures::check_unlocked(s.view, {{.node = id}}));
  TRY(auto event, adoption(survey, id, data, std::move(origin), s));
  return Prepared(Write{std::move(event), Answer{}});
}

// The volume that gets the data of an entry: its own, or else one that was made in its place.
std::string volume_for(const ListedTrash& entry, const model::StateView& view) {
  const auto& old = entry.volume;
  const bool given_up = view.get<model::GivenUpVolume>(old.id) != nullptr;
  auto out = old.id;
  for (const auto& other : model::volumes_named(view, old.ns, old.name)) {
    if (other.id == old.id) return old.id;
    if (other.node == old.node || (out == old.id && (given_up || other.create_time > entry.time.at)))
      out = other.id;
  }
  return out;
}

// A node reports the copy of one of its volumes only if something is wrong with it.
bool is_redundant(const model::TrashEntry& entry, const NodeId& holder, const model::StateView& view) {
  const auto* volume = view.get<model::DynamicHostVolume>(entry.volume.ns + "/" + entry.volume.id);
  if (entry.reason != model::TrashReason::moved || volume == nullptr || volume->node == holder ||
      volume->state != model::DynamicHostVolumeState::ready || volume->is_held())
    return false;
  const auto node = view.node(volume->node);
  const auto* report = view.get<model::NodeCopies>(volume->node.text);
  return node && !node->away() && node->host_volumes.contains(volume->name) &&
         (report == nullptr || std::ranges::none_of(report->copies, [&](const model::VolumeMark& copy) {
            return copy.volume.id == volume->id;
          }));
}

}  // namespace

void add_copy_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out) {
  out.has_generations = true;
  out.epoch = model::Epochs::of(view).current();
  for (const auto& one : out.volumes)
    if (const auto* all = view.get<model::VolumeBackups>(one.volume.ns + "/" + one.volume.id);
        all != nullptr && all->unfilled)
      out.unfilled.push_back(one.volume.id);
  const auto record = view.record(model::NodeCopies::kPlace.key(node.text));
  if (record || !out.stamp.empty() || out.epoch != Index{})
    out.stamp += "copies@" + to_string(record ? record->modify_index : out.epoch) + " ";
  const auto* report = view.get<model::NodeCopies>(node.text);
  if (report == nullptr) return;
  out.reported = report->digest;
  out.erasing = report->erasing;
  for (const auto& entry : report->trash)
    if (is_redundant(entry, node, view)) out.redundant.push_back(entry.id);
  for (const auto& mark : report->copies) {
    const auto* volume = view.get<model::DynamicHostVolume>(mark.volume.ns + "/" + mark.volume.id);
    if (volume != nullptr && volume->node != node && mark.has_writes())
      out.elsewhere[volume->id] = volume->generation;
    // The replacement of a given-up volume has another id. A made-up successor generation tells the node that
    // its copy is outdated.
    if (const auto* given_up = view.get<model::GivenUpVolume>(mark.volume.id);
        given_up != nullptr && given_up->node == node && volume == nullptr && mark.has_writes())
      out.elsewhere[given_up->id] = model::Generation{}.successor(given_up->id, given_up->epoch);
  }
}

Result<Prepared> prepare(ReportCopies&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& report = command.copies;
  if (std::max(report.copies.size(), report.trash.size()) > limits::kCopiesListedMax)
    return Error{Errc::too_large, "the node reports too many copies of volumes"};
  const auto* stored = s.view.get<model::NodeCopies>(node->id.text);
  if (report.epoch != model::Epochs::of(s.view).current() ||
      (stored != nullptr && stored->digest == report.digest))
    return Prepared(Answer{});
  report.node = node->id;
  report.erasing.clear();
  for (const auto& entry : report.trash)
    if (stored != nullptr && stored->epoch == report.epoch &&
        std::ranges::count(stored->erasing, entry.id) > 0)
      report.erasing.push_back(entry.id);
  return store_copies(report, s.view);
}

Result<Prepared> prepare(const AdoptCopy& command, Setting& s) {
  const auto survey = survey_of(command.ns, command.volume, s.view);
  if (survey.volume == nullptr) return Error{Errc::not_found, "no such volume: " + command.volume};
  const auto* data = survey.volume->node == command.node ? survey.volume : nullptr;
  for (const auto& copy : survey.copies)
    if (copy.report->node == command.node) data = copy.mark->has_writes() ? &copy.mark->volume : nullptr;
  if (data == nullptr)
    return Error{Errc::rejected, "that node has no copy of volume " + quoted(survey.volume->name) +
                                     "; `nomad volume trash` lists earlier ones"};
  if (data == survey.volume && survey.rivals.empty() && data->state == model::DynamicHostVolumeState::ready)
    return Prepared(Answer{});
  return adopt_for_operator(survey, command.node, *data, {data->generation.id}, s);
}

Result<Prepared> prepare(const UndeleteVolume& command, Setting& s) {
  TRY(const auto entry, trash_entry(command.ns, command.entry, s.view));
  if (entry.erasing || !entry.error.empty())
    return Error{Errc::rejected, "that entry is being removed from the trash"};
  const auto& data = entry.volume;
  const bool in_place = entry.reason == model::TrashReason::forgotten;
  const auto survey = survey_of(data.ns, volume_for(entry, s.view), s.view);
  if (const auto* present = survey.volume) {
    const auto which = "there is a volume " + quoted(present->name) + " (" + present->id.substr(0, 8) + ")";
    if (in_place || (!present->is_mkdir() && present->node == data.node))
      return Error{Errc::rejected, which + ": delete it first"};
    if (!command.replace && (survey.own == nullptr || !survey.own->is_tombstone() || !survey.rivals.empty()))
      return Error{Errc::rejected,
                   which + ": with -replace its jobs restart, and its present data goes to the trash"};
  }
  return adopt_for_operator(survey, data.node, data, {data.generation.id, in_place ? "" : entry.id}, s);
}

Result<Prepared> prepare(const EraseTrash& command, Setting& s) {
  TRY(const auto entry, trash_entry(command.ns, command.entry, s.view));
  if (entry.reason == model::TrashReason::forgotten)
    return Error{Errc::rejected, "a forgotten volume is still in its place: undelete it, and then delete it"};
  if (entry.erasing) return Prepared(Answer{});
  auto report = *s.view.get<model::NodeCopies>(entry.volume.node.text);
  report.erasing.push_back(entry.id);
  return store_copies(report, s.view);
}

}  // namespace core::server

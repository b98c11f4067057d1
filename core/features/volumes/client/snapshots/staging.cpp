// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/staging.h"

#include <algorithm>

#include "core/base/id.h"
#include "core/base/limits/snapshots.h"
#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/client/transfers.h"

namespace core::client::snapshots {
namespace {

Error no_such_copy(const Permitted& permitted, const std::string& what) {
  return {Errc::not_found, "this node has no " + what + " of volume " + quoted(permitted.name)};
}

Result<Source> find_snapshot(Store& store, const Permitted& permitted, const StageRequest& request) {
  TRY(const auto all, store.all_series());
  std::optional<Source> out;
  for (const auto& series : all)
    for (const auto& one : series.snapshots)
      if (series.volume.id == request.volume && one.time.at <= request.at.at &&
          one.time.at >= request.not_before.at)
        out = {series.volume, one.time};
  if (!out) return no_such_copy(permitted, "such snapshot");
  return *out;
}

Result<Source> find_standby(standby::Pool& pool, const model::NodeOrders& orders, const Permitted& permitted,
                            const std::string& id) {
  for (const auto& order : orders.standbys)
    for (const auto& volume : order.volumes)
      if (const auto copy = pool.copy_of(order.standby.pairing);
          volume.id == id && copy.ok() &&
          std::ranges::count(copy->members, id, &model::StandbyMember::id) > 0)
        return Source{volume, copy->time, order.standby.pairing};
  return no_such_copy(permitted, "standby");
}

Result<Source> find_directory(volumes::Disk& disk, const model::NodeOrders& orders,
                              const Permitted& permitted, const StageRequest& request, WallTime now) {
  if (const auto* volume = orders.volume(request.volume);
      volume != nullptr && request.kind == model::CopyKind::live) {
    if (volume->is_held())
      return Error{Errc::conflict,
                   "volume " + quoted(volume->name) + " " + std::string(to_word(volume->hold))};
    TRY(volumes::Copies(disk, {}).confirm(*volume));
    return Source{*volume, {now}};
  }
  if (request.kind == model::CopyKind::stray && orders.volume(request.volume) == nullptr) {
    TRY(const auto mark, disk.mark(request.volume));
    if (mark && mark->has_writes()) return Source{mark->volume, {now}};
  }
  return no_such_copy(permitted, "directory");
}

}  // namespace

Result<model::TrashEntry> find_entry(volumes::Disk& disk, const Permitted& permitted, const std::string& id) {
  TRY(auto entries, disk.trash());
  for (auto& entry : entries)
    if (entry.id == id && entry.error.empty() && entry.volume.ns == permitted.ns &&
        (entry.volume.name == permitted.name || entry.copy_of == permitted.name))
      return std::move(entry);
  return no_such_copy(permitted, "such entry in its trash");
}

Result<Source> find_source(volumes::Disk& disk, standby::Pool& pool, Store& store,
                           const model::NodeOrders& orders, const Permitted& permitted,
                           const StageRequest& request, WallTime now) {
  using model::CopyKind;
  if (!is_uuid(request.id) || !is_uuid(request.volume)) return invalid("ID and VolumeID must be UUIDs");
  TRY(model::validate(request.target));
  if (request.kind == CopyKind::trash) {
    TRY(auto entry, find_entry(disk, permitted, request.entry));
    entry.volume.name = permitted.name;
    return Source{std::move(entry.volume), entry.time};
  }
  TRY(auto source, request.kind == CopyKind::snapshot ? find_snapshot(store, permitted, request)
                   : request.kind == CopyKind::standby
                       ? find_standby(pool, orders, permitted, request.volume)
                       : find_directory(disk, orders, permitted, request, now));
  if (source.volume.ns != permitted.ns || source.volume.name != permitted.name)
    return no_such_copy(permitted, "such copy");
  return source;
}

std::string staged_id(const model::DynamicHostVolume& source, const std::string& attempt) {
  auto out = to_hex(digest({source.ns, "\n", source.id, "\n", attempt}));
  for (const std::size_t at : {8, 13, 18, 23}) out.insert(at, "-");
  ASSERT(is_uuid(out));
  return out;
}

// A whole copy for the volume itself keeps its id, so that an undeletion replaces that volume on whichever
// node it is. It gets a generation that no copy has, so that nothing takes it for one of them. A part never
// has the volume's name.
model::TrashEntry staged_entry(const Source& source, const model::CopyTarget& target, const NodeId& node,
                               const std::string& attempt, WallTime now) {
  const auto id = staged_id(source.volume, attempt);
  const bool is_for_itself = target.name.empty() && target.path.empty();
  auto volume = source.volume;
  if (is_for_itself) {
    if (!volume.is_mkdir()) volume.parameters.clear();
    volume.plugin_id = model::kMkdirPlugin;
    volume.node = node;
    volume.generation = {id};
  } else {
    const auto name = target.name.empty() ? volume.name + "-part" : target.name;
    volume = volumes::imported_volume({.ns = volume.ns, .name = name, .job = target.job, .node = node}, id);
    volume.create_time = now;
  }
  return {.id = volumes::Trash::entry_id(source.volume, id),
          .volume = std::move(volume),
          .reason = model::TrashReason::abandoned,
          .time = is_for_itself ? source.time : Timestamp{now},
          .expires = {now + limits::kStagedCopyKept},
          .copy_of = source.volume.name};
}

// An agent that was restarted makes another entry, since tasks may have written meanwhile.
model::TrashEntry overwritten_entry(const model::DynamicHostVolume& volume, const std::string& run,
                                    WallTime now) {
  auto entry = staged_entry({volume, {now}}, {}, volume.node, run + " " + std::to_string(now.ns), now);
  entry.reason = model::TrashReason::replaced;
  entry.expires = {};
  entry.copy_of.clear();
  return entry;
}

}  // namespace core::client::snapshots

// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/stager.h"

#include <fcntl.h>
#include <cstdio>

#include <chrono>

#include <unistd.h>
#include <algorithm>
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "core/base/limits/volume_transfers.h"
#include "core/features/volumes/client/transfers.h"

namespace agent::client::transfer {
namespace {

namespace snapshots = core::client::snapshots;
using core::model::CopyKind;

constexpr auto kWorkPerRequest = std::chrono::milliseconds(500);

core::Error in_use_error(const Stager::Request& request, const char* what) {
  return {core::Errc::conflict, "volume " + core::quoted(request.permitted.name) + " is in use, so " + what};
}

}  // namespace

Stager::Stager(std::shared_ptr<VolumeDisk> disk)
    : disk_(std::move(disk)),
      volumes_(disk_->pool().volumes()),
      trash_(volumes_ + "/" + kHiddenVolumeFolder + "/trash"),
      workplaces_(volumes_ + "/" + kHiddenVolumeFolder + "/staging/") {}

core::Result<Stager::Staged> Stager::answer(const Request& request, core::WallTime now) {
  const auto key = request.permitted.ns + "/" + request.permitted.name + (request.restores_path ? "<" : ">") +
                   request.body.id;
  if (!attempts_.contains(key)) {
    if (attempts_.size() >= core::limits::kTransfersMax)
      return core::Error{core::Errc::busy, "the node is making too many copies"};
    TRY(auto begun, request.restores_path ? begin_restore(request, now) : begin(request, now));
    attempts_.emplace(key, std::move(begun));
  }
  auto& attempt = attempts_.at(key);
  attempt.used = now;
  const auto complete = attempt.copy ? advance(attempt, request) : true;
  if (complete.ok() && !*complete) return Staged{"", attempt.time};
  const auto ended = attempts_.extract(key);
  if (complete.ok()) return Staged{ended.mapped().entry.id, ended.mapped().time};
  (void)paths::remove_tree(workplaces_ + ended.mapped().entry.id);
  return complete.error();
}

core::Result<std::string> Stager::make_workplace(const core::model::TrashEntry& entry) const {
  TRY(posix::make_directories(workplaces_, 0700));
  TRY(paths::remove_tree(workplaces_ + entry.id));
  TRY(posix::make_directories(workplaces_ + entry.id, 0755));
  return workplaces_ + entry.id;
}

core::Result<Stager::Attempt> Stager::begin(const Request& request, core::WallTime now) const {
  const auto& body = request.body;
  TRY(const auto source, snapshots::find_source(*disk_, disk_->pool(), disk_->snapshots(), *request.orders,
                                                request.permitted, body, now));
  Attempt out{snapshots::staged_entry(source, body.target, request.node, body.id, now), source.time};
  out.entry.volume.host_path = volumes_ + "/" + out.entry.volume.id;
  if (!request.permitted.into.empty() && !body.target.name.empty())
    out.entry.volume.ns = request.permitted.into;
  if (snapshots::find_entry(*disk_, {out.entry.volume.ns, request.permitted.name}, out.entry.id).ok())
    return out;  // the answer was lost
  auto pooled = body.kind == CopyKind::trash ? pool::target_of(trash_, body.entry)
                                             : pool::target_of(volumes_, source.volume.id);
  if (body.kind == CopyKind::snapshot || body.kind == CopyKind::standby) {
    TRY(pooled, body.kind == CopyKind::standby
                    ? disk_->pool().received_target(source.pairing, source.volume.id)
                    : disk_->snapshots().target_of_snapshot(source.volume.id, source.time.at));
  }
  if (pooled && body.target.path.empty()) {
    TRY(disk_->pool().clone_subvolume(pooled->subvolume, {out.entry}, {pooled->directory}));
    return out;
  }
  const bool may_change = body.kind == CopyKind::live && request.in_use;
  if (may_change && !body.live)
    return in_use_error(
        request,
        pooled
            ? "a copy of that path may be torn; name a time, or add -live"
            : "a copy of its files may not fit together; give it snapshots, or stop the jobs that mount it");
  TRY(const auto directory, disk_->look(source.volume));
  const auto from = pooled                         ? volumes_ + "/" + pooled->link_text()
                    : body.kind == CopyKind::trash ? trash_ + "/" + body.entry
                                                   : directory.path;
  TRY(const auto to, make_workplace(out.entry));
  TRY(out.copy, PathCopy::begin(from, body.target.path, to, !may_change));
  return out;
}

core::Result<core::model::DynamicHostVolume> Stager::volume_to_change(const Request& request) const {
  auto own = request.body;
  own.kind = CopyKind::live;
  TRY(auto found, snapshots::find_source(*disk_, disk_->pool(), disk_->snapshots(), *request.orders,
                                         request.permitted, own, {}));
  if (!found.volume.is_mkdir() || !found.volume.move.empty())
    return core::Error{core::Errc::conflict, "volume " + core::quoted(found.volume.name) +
                                                 " is being moved, or is not of the plugin mkdir"};
  if (request.in_use && !request.body.live)
    return in_use_error(request,
                        "a task may have that path open; stop the jobs that mount it, or add -live if it is "
                        "no part of a database");
  return std::move(found.volume);
}

// The file is copied into an entry of the trash on the volume's file system, and then exchanged for the
// volume's. So what it replaces is in the trash in the same step.
core::Result<Stager::Attempt> Stager::begin_restore(const Request& request, core::WallTime now) const {
  const auto& body = request.body;
  if (body.target.path.empty()) return core::invalid("Target.Path is missing");
  TRY(const auto volume, volume_to_change(request));
  TRY(const auto staged, snapshots::find_entry(*disk_, request.permitted, body.entry));
  Attempt out{core::client::volumes::superseded_entry(volume.ns, volume.name, request.node,
                                                      snapshots::staged_id(volume, body.id), now),
              staged.time};
  out.entry.copy_of = volume.name;
  out.entry.volume.host_path = volumes_ + "/" + out.entry.volume.id;
  if (snapshots::find_entry(*disk_, request.permitted, out.entry.id).ok())
    return core::Error{core::Errc::conflict,
                       "that attempt has ended, or was interrupted by a restart of the agent"};
  if (const auto pooled = pool::target_of(volumes_, volume.id)) {
    TRY(pool::make_room(volumes_, staged.bytes));
    TRY(disk_->pool().make_entry_beside(*pooled, out.entry));
  } else {
    TRY(const auto empty, make_workplace(out.entry));
    TRY(disk_->shelve(out.entry, empty));
  }
  TRY(out.copy, PathCopy::begin(staged.path, paths::split_last(body.target.path).second,
                                trash_ + "/" + out.entry.id, true));
  return out;
}

core::Result<bool> Stager::advance(Attempt& attempt, const Request& request) const {
  const auto until = std::chrono::steady_clock::now() + kWorkPerRequest;
  for (bool complete = false; !complete;) {
    if (std::chrono::steady_clock::now() >= until) return false;
    TRY(complete, attempt.copy->advance());
  }
  if (!request.restores_path && request.body.kind == CopyKind::live && request.in_use && !request.body.live)
    return in_use_error(request, "it may have changed during the copy");
  TRY(request.restores_path ? exchange(attempt, request)
                            : disk_->shelve(attempt.entry, workplaces_ + attempt.entry.id));
  return true;
}

core::Status Stager::exchange(const Attempt& attempt, const Request& request) const {
  TRY(const auto volume, volume_to_change(request));
  const auto [above, name] = paths::split_last(request.body.target.path);
  const auto parent = paths::find_directory({volumes_ + "/" + volume.id, above});
  if (!parent.ok())
    return core::Error{core::Errc::rejected,
                       "the volume has no folder " + core::quoted(above) + "; restore that folder instead"};
  TRY(const auto entry, posix::open_directory(trash_ + "/" + attempt.entry.id + "/."));
  if (::syncfs(entry.number()) != 0) return posix::failure("sync " + name);
  const auto put = [&, &last = name](unsigned how) {
    return ::renameat2(entry.number(), last.c_str(), parent->number(), last.c_str(), how) == 0;
  };
  if (!put(RENAME_NOREPLACE) && (errno != EEXIST || !put(RENAME_EXCHANGE)))
    return posix::failure("put " + name + " in its place");
  if (::syncfs(entry.number()) != 0) return posix::failure("sync " + name);
  return disk_->measure_again(attempt.entry);
}

void Stager::tidy(core::WallTime now) {
  std::erase_if(attempts_,
                [&](const auto& one) { return now - one.second.used > core::limits::kIdleTransferKept; });
  if (volumes_.empty()) return;
  for (const auto& id : posix::list(workplaces_))
    if (std::ranges::none_of(attempts_, [&](const auto& one) { return one.second.entry.id == id; }))
      (void)paths::remove_tree(workplaces_ + id);
}

}  // namespace agent::client::transfer

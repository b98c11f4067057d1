// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/pool/pool.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/paths/tree_size.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "net/secure/keys.h"

namespace agent::client::pool {
namespace {

constexpr const char* kFrozenFolder = "backups";
constexpr std::string_view kPartial = "partial-";

std::string partial_name(const std::string& volume) { return std::string(kPartial) + volume; }

core::Status remove_snapshots_except(int pool, const char* folder, const std::set<std::string>& kept) {
  const auto all = paths::find_directory(pool, folder);
  if (!all.ok()) return core::ok_status();
  for (const auto& name : paths::list(all->number()))
    if (!kept.contains(name)) TRY(remove_snapshots(all->number(), name));
  return core::ok_status();
}

}  // namespace

// The subvolume for the members: that of the first one that is in the pool, or else a new one. So a restored
// volume gets a new subvolume if possible, and its old data in the trash is not sent to the standby.
std::string BtrfsPool::subvolume_for(const Members& members) const {
  for (const auto& member : members)
    if (const auto target = target_of(volumes_, member.id)) return target->subvolume;
  return kLivePrefix + core::to_hex(core::digest({members.at(0).id, members.at(0).generation}));
}

core::Result<std::vector<std::string>> BtrfsPool::outside(const Members& members) {
  std::vector<std::string> out;
  const auto shared = subvolume_for(members);
  for (const auto& member : members)
    if (const auto target = target_of(volumes_, member.id); !target || target->subvolume != shared)
      out.push_back(member.id);
  return out;
}

core::Status BtrfsPool::begin_arrival(const Members& members, const std::string& volume) {
  TRY(const auto folder, paths::open_root(volumes_));
  const auto plain = paths::find_directory(folder.number(), volume);
  if (!target_of(volumes_, volume) &&
      (!plain.ok() || !paths::on_same_mount(plain->number(), folder.number())))
    return core::Error{core::Errc::unsupported, volumes_ + "/" + volume + " is a link or a mount point"};
  TRY(const auto pool, open_pool(volumes_, true));
  const Target partial{subvolume_for(members), partial_name(volume)};
  if (!paths::find(pool.number(), partial.subvolume).ok())
    TRY(make_subvolume(pool.number(), partial.subvolume));
  TRY(const auto subvolume, paths::find_directory(pool.number(), partial.subvolume));
  TRY(paths::set_owner(subvolume.number(), {.mode = 0711, .uid = {}, .gid = {}}, partial.subvolume));
  TRY(paths::make_directory(subvolume.number(), partial.directory, kRootOnly));
  TRY(const auto all, paths::tree_size({volumes_ + "/" + volume, ""}, [] { return true; }));
  TRY(const auto there, paths::tree_size({path_of(partial.in_pool()), ""}, [] { return true; }));
  TRY(make_room(volumes_, all.bytes - std::min(all.bytes, there.bytes)));
  arrivals_[volume] = {std::make_unique<LocalCopy>(paths::Place{volumes_ + "/" + volume, ""},
                                                   paths::Place{path_of(partial.in_pool()), ""}),
                       partial.subvolume};
  return core::ok_status();
}

core::Result<bool> BtrfsPool::copy_in(const core::client::standby::CopyIn& part) {
  if (part.begins && !part.last) TRY(begin_arrival(part.members, part.volume));
  if (!arrivals_.contains(part.volume)) return core::Error{core::Errc::conflict, "the copy was given up"};
  auto& arrival = arrivals_.at(part.volume);
  if (part.begins) TRY(arrival.copy->begin(part.last));
  TRY(const bool complete, arrival.copy->advance());
  if (complete) arrival.verified = part.last;
  return complete;
}

// The link comes before its target, so that no directory is ever without one.
core::Result<paths::Descriptor> BtrfsPool::link_in_trash(const core::model::TrashEntry& entry,
                                                         const Target& target,
                                                         const std::string& like) const {
  TRY(const auto path, list_in_trash_(entry, like));
  TRY(auto trash, paths::open_root(path));
  if ((::symlinkat((std::string("../../") + kPoolFolder).c_str(), trash.number(), kPoolFolder) != 0 &&
       errno != EEXIST) ||
      ::symlinkat(target.link_text().c_str(), trash.number(), entry.id.c_str()) != 0)
    return posix::failure("link " + path + "/" + entry.id);
  TRY(paths::sync_directory(trash.number(), path));
  return trash;
}

core::Status BtrfsPool::make_entry_beside(const Target& volume, const core::model::TrashEntry& entry) const {
  TRY(const auto subvolume, paths::open_root(path_of(volume.subvolume)));
  TRY(link_in_trash(entry, {volume.subvolume, entry.id}, ""));
  TRY(paths::make_directory(subvolume.number(), entry.id, {.mode = 0755, .uid = {}, .gid = {}}));
  return commit(subvolume.number());
}

// After a crash before the exchange, the trash has the copy, and the volume is as it was.
core::Status BtrfsPool::switch_in(core::model::TrashEntry old) {
  const auto& volume = old.volume.id;
  const auto arrival = arrivals_.extract(volume);
  if (!arrival || !arrival.mapped().verified)
    return core::Error{core::Errc::conflict, "the copy was given up"};
  const Target target{arrival.mapped().subvolume, old.id};
  TRY(const auto subvolume, paths::open_root(path_of(target.subvolume)));
  TRY(const auto folder, paths::open_root(volumes_));
  TRY(const auto trash, link_in_trash(old, target, volumes_ + "/" + volume));
  if (::renameat(subvolume.number(), partial_name(volume).c_str(), subvolume.number(), old.id.c_str()) != 0)
    return posix::failure("rename the copy");
  TRY(commit(subvolume.number()));
  if (::renameat2(trash.number(), old.id.c_str(), folder.number(), volume.c_str(), RENAME_EXCHANGE) != 0)
    return posix::failure("exchange " + volumes_ + "/" + volume + " for its copy");
  TRY(paths::sync_directory(folder.number(), volumes_));
  return paths::sync_directory(trash.number(), "the trash");
}

core::Status BtrfsPool::tidy(const std::set<std::string>& volumes, const std::set<std::string>& pairings) {
  std::erase_if(arrivals_, [&](const auto& one) { return !volumes.contains(one.first); });
  std::erase_if(transfers_, [&](const auto& one) { return !pairings.contains(one.first); });
  if (!has_pool(volumes_)) return core::ok_status();
  TRY(const auto pool, open_pool(volumes_, false));
  for (const auto& live : paths::list(pool.number())) {
    if (!live.starts_with(kLivePrefix)) continue;
    TRY(const auto subvolume, paths::find_directory(pool.number(), live));
    for (const auto& name : paths::list(subvolume.number()))
      if (name.starts_with(kPartial) && !volumes.contains(name.substr(kPartial.size())))
        TRY(paths::remove_tree(subvolume.number(), name));
    (void)::unlinkat(pool.number(), live.c_str(), AT_REMOVEDIR);  // fails unless it is empty
  }
  return remove_snapshots_except(pool.number(), kSentFolder, pairings);
}

core::Status BtrfsPool::freeze(const std::string& run, const std::string& volume) const {
  const auto target = target_of(volumes_, volume);
  if (!target) return core::Error{core::Errc::unsupported, "the volume is not in the Btrfs pool"};
  TRY(make_room(volumes_));
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto live, paths::find_directory(pool.number(), target->subvolume));
  TRY(const auto folder, paths::make_directory(pool.number(), kFrozenFolder, kRootOnly));
  TRY(remove_snapshots(folder.number(), run));
  return make_snapshot(live.number(), folder.number(), run, true);
}

paths::Place BtrfsPool::frozen(const std::string& run, const std::string& volume) const {
  return {path_of(kFrozenFolder + ("/" + run)),
          target_of(volumes_, volume).value_or(Target{"", volume}).directory};
}

core::Status BtrfsPool::thaw_others(const std::set<std::string>& runs) const {
  const auto pool = paths::find_directory({volumes_, kPoolFolder});
  return pool.ok() ? remove_snapshots_except(pool->number(), kFrozenFolder, runs) : core::ok_status();
}

}  // namespace agent::client::pool

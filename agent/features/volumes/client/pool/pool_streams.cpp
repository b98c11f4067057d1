// SPDX-License-Identifier: MPL-2.0
// The snapshots that a primary sends and a standby receives. The standby believes nothing of a stream:
// `btrfs receive` has the pairing's folder as its root, and the last copy in it is read-only.
#include <fcntl.h>

#include <algorithm>
#include <cstdio>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "agent/features/volumes/client/pool/pool.h"
#include "net/secure/keys.h"

namespace agent::client::pool {
namespace {

constexpr const char *kClonesFolder = "clones", *kClone = "clone";
constexpr std::size_t kReceiptBytes = 16 << 20;

std::string folder_of(const char* kind, const std::string& pairing) { return kind + ("/" + pairing); }
core::Error no_stream() { return {core::Errc::unavailable, "the transfer of the snapshot was interrupted"}; }

// A link in the place of a volume would lead its tasks to any directory of this node.
core::Status check_snapshot_in(int folder, const Snapshot& snapshot) {
  const core::Error wrong{core::Errc::corrupt, "the received snapshot does not have the volumes"};
  if (!is_pool_name(snapshot.name)) return wrong;
  const auto subvolume = paths::find_directory(folder, snapshot.name);
  if (!subvolume.ok()) return wrong;
  TRY(check_received(subvolume->number()));
  std::set<std::string> seen;
  for (const auto& member : snapshot.members) {
    const auto found = snapshot.directories.find(member.id);
    if (found == snapshot.directories.end() || !is_pool_name(found->second) ||
        !seen.insert(found->second).second || !paths::find_directory(subvolume->number(), found->second).ok())
      return wrong;
  }
  return core::ok_status();
}

}  // namespace

// Each snapshot holds on to the blocks that tasks have replaced since, so on a full disk none is kept.
core::Result<Snapshot> BtrfsPool::begin_sending(const std::string& pairing, const Members& members,
                                                std::string parent) {
  transfers_.erase(pairing);
  const auto live = subvolume_for(members), sent = folder_of(kSentFolder, pairing);
  Snapshot out{{members}, live + "_" + net::secure::random_uuid()};
  for (const auto& member : members)
    if (const auto target = target_of(volumes_, member.id)) out.directories[member.id] = target->directory;
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto folder, paths::make_directory(pool.number(), sent, kRootOnly));
  const auto room = make_room(volumes_);
  const auto present = paths::list(folder.number());
  if (!room.ok() || !parent.starts_with(live) || std::ranges::count(present, parent) == 0) parent.clear();
  for (const auto& name : present)
    if (name != parent) TRY(remove_snapshots(folder.number(), name));
  TRY(core::Status(room));
  TRY(const auto source, paths::find_directory(pool.number(), live));
  TRY(make_snapshot(source.number(), folder.number(), out.name, true));
  std::vector<std::string> arguments{"send"};
  if (!parent.empty()) arguments.insert(arguments.end(), {"-p", path_of(sent + "/" + parent)});
  arguments.push_back(path_of(sent + "/" + out.name));
  TRY(auto stream, Stream::start(std::move(arguments), false));
  transfers_[pairing] = {std::move(stream), out.name};
  return out;
}

core::Result<std::optional<std::string>> BtrfsPool::send(const std::string& pairing, const std::string& name,
                                                         std::uint64_t offset) {
  const auto found = transfers_.find(pairing);
  if (found == transfers_.end() || found->second.name != name || found->second.offset != offset)
    return no_stream();
  auto data = found->second.stream->read();
  data.ok() && *data ? void(found->second.offset += (*data)->size()) : void(transfers_.erase(found));
  if (!data.ok()) {  // the next one is whole, in case the difference is what cannot be sent
    TRY(const auto all, paths::open_root(path_of(kSentFolder)));
    TRY(remove_snapshots(all.number(), pairing));
  }
  return data;
}

core::Result<Snapshot> BtrfsPool::received(const std::string& pairing) const {
  const auto receipt = folder_of(kReceivedFolder, pairing) + ".json";
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto file, paths::open_file(pool.number(), receipt, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), kReceiptBytes, receipt));
  return core::from_json<Snapshot>(text);
}

core::Result<core::client::standby::Copy> BtrfsPool::copy_of(const std::string& pairing) {
  TRY(const auto snapshot, received(pairing));
  return core::client::standby::Copy{snapshot.members, snapshot.time};
}

core::Status BtrfsPool::end_receiving(const std::string& pairing) {
  transfers_.erase(pairing);
  const auto last = received(pairing);
  if (!last.ok() && last.error().code != core::Errc::not_found) return last.error();
  const auto folder = paths::open_root(path_of(folder_of(kReceivedFolder, pairing)));
  if (!folder.ok()) return core::ok_status();
  for (const auto& name : paths::list(folder->number()))
    if (!last.ok() || name != last->name) TRY(remove_snapshots(folder->number(), name));
  return core::ok_status();
}

core::Status BtrfsPool::begin_receiving(const std::string& pairing) {
  TRY(end_receiving(pairing));
  TRY(make_room(volumes_));
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto folder,
      paths::make_directory(pool.number(), folder_of(kReceivedFolder, pairing), kRootOnly));
  TRY(const auto path, paths::real_path(folder.number()));
  TRY(auto stream, Stream::start({"receive", "-e", "--chroot", path}, true));
  transfers_[pairing] = {std::move(stream)};
  return core::ok_status();
}

core::Status BtrfsPool::receive(const std::string& pairing, std::string_view data) {
  auto transfer = transfers_.extract(pairing);
  if (!transfer) return no_stream();
  TRY(make_room(volumes_, data.size()));
  TRY(transfer.mapped().stream->write(data));
  transfers_.insert(std::move(transfer));
  return core::ok_status();
}

core::Status BtrfsPool::finish_receiving(const std::string& pairing, const Snapshot& snapshot) {
  const auto transfer = transfers_.extract(pairing);
  if (!transfer) return no_stream();
  TRY(transfer.mapped().stream->finish());
  TRY(const auto all, paths::open_root(path_of(kReceivedFolder)));
  TRY(const auto folder, paths::find_directory(all.number(), pairing));
  TRY(check_snapshot_in(folder.number(), snapshot));
  TRY(commit(all.number()));
  TRY(paths::replace_file(all.number(), pairing + ".json", core::to_json(snapshot), {}, true));
  return paths::sync_directory(all.number(), kReceivedFolder);
}

core::Result<Target> BtrfsPool::received_target(const std::string& pairing, const std::string& volume) const {
  TRY(const auto snapshot, received(pairing));
  TRY(const auto folder, paths::open_root(path_of(folder_of(kReceivedFolder, pairing))));
  TRY(check_snapshot_in(folder.number(), snapshot));
  if (std::ranges::count(snapshot.members, volume, &core::model::StandbyMember::id) == 0)
    return core::Error{core::Errc::not_found, "the standby has no copy of the volume"};
  return Target{folder_of(kReceivedFolder, pairing) + "/" + snapshot.name, snapshot.directories.at(volume)};
}

core::Status BtrfsPool::clone_to_trash(const std::string& pairing,
                                       std::vector<core::model::TrashEntry> entries) {
  TRY(end_receiving(pairing));
  Target source;
  std::vector<std::string> directories;
  for (const auto& entry : entries) {
    TRY(source, received_target(pairing, entry.volume.id));
    directories.push_back(source.directory);
  }
  return clone_subvolume(source.subvolume, entries, directories);
}

// The snapshot also contains the other volumes and trash entries of that subvolume. They are removed from the
// clone.
core::Status BtrfsPool::clone_subvolume(const std::string& subvolume,
                                        const std::vector<core::model::TrashEntry>& entries,
                                        const std::vector<std::string>& directories) {
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto folder, paths::make_directory(pool.number(), kClonesFolder, kRootOnly));
  TRY(remove_snapshots(folder.number(), kClone));
  TRY(const auto source, paths::find_directory(pool.number(), subvolume));
  TRY(make_snapshot(source.number(), folder.number(), kClone, false));
  TRY(const auto clone, paths::find_directory(folder.number(), kClone));
  TRY(paths::set_owner(clone.number(), {.mode = 0711, .uid = 0, .gid = 0}, kClone));
  const auto live = kLivePrefix + net::secure::random_uuid();
  auto others = paths::list(clone.number());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& directory = directories.at(i);
    std::erase(others, directory);
    TRY(paths::find_directory(clone.number(), directory));
    TRY(link_in_trash(entries[i], {live, directory}, paths::through(clone.number()) + "/" + directory));
  }
  for (const auto& name : others) TRY(paths::remove_tree(clone.number(), name));
  if (::renameat(folder.number(), kClone, pool.number(), live.c_str()) != 0)
    return posix::failure("rename the snapshot");
  return commit(pool.number());
}

core::Status BtrfsPool::erase_copy(const std::string& pairing) {
  transfers_.erase(pairing);
  if (!has_pool(volumes_)) return core::ok_status();
  TRY(const auto pool, open_pool(volumes_, false));
  TRY(const auto all, paths::make_directory(pool.number(), kReceivedFolder, kRootOnly));
  TRY(paths::remove_tree(all.number(), pairing + ".json"));
  TRY(remove_snapshots(all.number(), pairing));
  return commit(all.number());
}

}  // namespace agent::client::pool

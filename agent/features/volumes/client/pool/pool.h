// SPDX-License-Identifier: MPL-2.0
// The files behind core::client::standby::Pool. One thread at a time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/features/volumes/client/local_copy.h"
#include "agent/features/volumes/client/pool/btrfs.h"
#include "agent/features/volumes/client/pool/links.h"
#include "core/features/volumes/client/standby/pool.h"

namespace agent::client::pool {

using core::client::standby::Members;

// A read-only snapshot, as the primary describes it and the standby stores it.
struct Snapshot : core::client::standby::Copy {
  std::string name = {};
  std::map<std::string, std::string> directories = {};  // by the ids of the volumes
  template <class Visit>
  static void fields(Visit&& visit) {
    Copy::fields(visit);
    visit("Name", &Snapshot::name);
    visit("Directories", &Snapshot::directories);
  }
};

class BtrfsPool final : public core::client::standby::Pool {
 public:
  // Stores the record of an entry of the trash, with the size of the directory `like`. Returns its folder.
  using ListInTrash =
      std::function<core::Result<std::string>(core::model::TrashEntry, const std::string& like)>;
  BtrfsPool(std::string volumes, ListInTrash list_in_trash)
      : volumes_(std::move(volumes)), list_in_trash_(std::move(list_in_trash)) {}

  const std::string& volumes() const { return volumes_; }

  core::Result<std::vector<std::string>> outside(const Members& members) override;
  core::Result<bool> copy_in(const core::client::standby::CopyIn& part) override;
  core::Status switch_in(core::model::TrashEntry old) override;
  // See Storage::Tidy.
  core::Status tidy(const std::set<std::string>& volumes, const std::set<std::string>& pairings);

  // freeze() takes a snapshot for the backup `run`. frozen() is the volume's directory in that snapshot.
  // thaw_others() removes the snapshots of all runs except `runs`.
  core::Status freeze(const std::string& run, const std::string& volume) const;
  paths::Place frozen(const std::string& run, const std::string& volume) const;
  core::Status thaw_others(const std::set<std::string>& runs) const;

  // ---- pool_streams.cpp. A pairing has one stream at a time. ----

  // Takes a snapshot, and begins to send it; as a difference if this node still has the snapshot `parent`.
  core::Result<Snapshot> begin_sending(const std::string& pairing, const Members& members,
                                       std::string parent);
  // As Stream::read(). `offset`: the bytes that the standby has.
  core::Result<std::optional<std::string>> send(const std::string& pairing, const std::string& name,
                                                std::uint64_t offset);

  // The last one that was received whole. Errc::not_found: there is none.
  core::Result<Snapshot> received(const std::string& pairing) const;
  core::Status begin_receiving(const std::string& pairing);
  core::Status receive(const std::string& pairing, std::string_view data);
  core::Status finish_receiving(const std::string& pairing, const Snapshot& snapshot);
  // Removes all but received().
  core::Status end_receiving(const std::string& pairing);

  core::Result<core::client::standby::Copy> copy_of(const std::string& pairing) override;
  core::Status clone_to_trash(const std::string& pairing,
                              std::vector<core::model::TrashEntry> entries) override;
  core::Status erase_copy(const std::string& pairing) override;
  // Where the standby's copy has the volume.
  core::Result<Target> received_target(const std::string& pairing, const std::string& volume) const;
  // Makes entries of the trash from one writable snapshot of the subvolume, whose path is relative to the
  // pool. `directories`: that of each entry.
  core::Status clone_subvolume(const std::string& subvolume,
                               const std::vector<core::model::TrashEntry>& entries,
                               const std::vector<std::string>& directories);
  // Makes an empty entry of the trash in the volume's subvolume, so that files can be exchanged between the
  // two.
  core::Status make_entry_beside(const Target& volume, const core::model::TrashEntry& entry) const;

 private:
  // The copy of a volume that moves in.
  struct Arrival {
    std::unique_ptr<LocalCopy> copy;
    std::string subvolume;
    bool verified = false;
  };
  struct Transfer {
    std::unique_ptr<Stream> stream;
    std::string name = {};
    std::uint64_t offset = 0;
  };

  std::string subvolume_for(const Members& members) const;
  std::string path_of(const std::string& in_pool) const {
    return volumes_ + "/" + kPoolFolder + "/" + in_pool;
  }
  core::Status begin_arrival(const Members& members, const std::string& volume);
  // Returns the folder of the trash.
  core::Result<paths::Descriptor> link_in_trash(const core::model::TrashEntry& entry, const Target& target,
                                                const std::string& like) const;

  std::string volumes_;
  ListInTrash list_in_trash_;
  std::map<std::string, Arrival> arrivals_;    // by the volume's id
  std::map<std::string, Transfer> transfers_;  // by pairing
};

// Names in the pool.
inline constexpr const char *kLivePrefix = "live-", *kSentFolder = "sent", *kReceivedFolder = "received";
inline const paths::Owner kRootOnly{.mode = 0700, .uid = {}, .gid = {}};

}  // namespace agent::client::pool

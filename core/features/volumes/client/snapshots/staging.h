// SPDX-License-Identifier: MPL-2.0
// Restores and exports treat all kinds of copies alike: the node first *stages* the copy as an entry of its
// trash. That changes no volume. Undeleting the entry is then one event, which can be undone like any other.
#pragma once

#include <string>

#include "core/features/volumes/client/snapshots/round.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/copy_list.h"

namespace core::client::snapshots {

// The body of PUT /v1/client/volume/stage and /restore-path. The caller repeats it until the answer has an
// entry.
struct StageRequest {
  std::string id = {};  // a UUID that names the attempt
  std::string volume = {};
  model::CopyKind kind = model::CopyKind::live;
  std::string entry = {};              // of the kind `trash`
  Timestamp at = {}, not_before = {};  // of the kind `snapshot`: the newest one between these
  model::CopyTarget target = {};
  bool live = false;  // also files that tasks may be writing to
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &StageRequest::id);
    visit("VolumeID", &StageRequest::volume);
    visit("Kind", &StageRequest::kind);
    visit("TrashID", &StageRequest::entry);
    visit("At", &StageRequest::at);
    visit("NotBefore", &StageRequest::not_before);
    visit("Target", &StageRequest::target);
    visit("Live", &StageRequest::live);
  }
};

struct Staged {
  std::string entry = {};  // empty while files are being copied
  Timestamp time = {};     // of the data
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TrashID", &Staged::entry);
    visit("Time", &Staged::time);
  }
};

// The copy that a request means.
struct Source {
  model::DynamicHostVolume volume;
  Timestamp time;
  std::string pairing = {};  // of the kind `standby`
};

// The volume that the caller has rights for.
struct Permitted {
  std::string ns, name;
  std::string into = {};  // the namespace of a copy with a name of its own, if it is not `ns`
};

// Errc::not_found unless this node has that copy, and it is of the permitted volume.
Result<Source> find_source(volumes::Disk& disk, standby::Pool& pool, Store& store,
                           const model::NodeOrders& orders, const Permitted& permitted,
                           const StageRequest& request, WallTime now);
Result<model::TrashEntry> find_entry(volumes::Disk& disk, const Permitted& permitted, const std::string& id);

// The UUID of a volume or a generation that an attempt makes. A caller that could choose it could name
// another's volume.
std::string staged_id(const model::DynamicHostVolume& source, const std::string& attempt);
// The same attempt gives the same entry.
model::TrashEntry staged_entry(const Source& source, const model::CopyTarget& target, const NodeId& node,
                               const std::string& attempt, WallTime now);
// The entry for a copy of the volume as it is now, before the restore `run` loads a dump over it.
model::TrashEntry overwritten_entry(const model::DynamicHostVolume& volume, const std::string& run,
                                    WallTime now);

}  // namespace core::client::snapshots

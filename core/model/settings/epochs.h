// SPDX-License-Identifier: MPL-2.0
// The epochs of a cluster's state. Each restore of a snapshot begins one.
//
// Clients, templates, DNS and other programs remember the index that they have seen, and ignore what is
// older. After a restore they may remember indexes of a cluster that is lost, which no snapshot tells. So an
// epoch begins at an index that no earlier write can have had: the time of the restore in microseconds, which
// grows faster than any log. Everything that compares indexes then takes the restored state as new, also
// programs that know nothing of epochs.
#pragma once

#include <string>
#include <vector>

#include "core/model/record.h"

namespace core::model {

class StateView;

inline const RecordKey kEpochsRecord{RecordKind::cluster, "epochs"};

// The writes after a snapshot that an epoch skips whatever the clock says.
inline constexpr std::uint64_t kEpochGap = 1'000'000;

struct Epoch {
  Index entry;          // the position in the log of the entry that restored the snapshot
  Index index;          // the index that this entry gave to the state
  std::string restore;  // SnapshotRestored::restore
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Entry", &Epoch::entry);
    visit("Index", &Epoch::index);
    visit("Restore", &Epoch::restore);
  }
};

// The first index of an epoch that begins at `time`. `known`: the highest index of the cluster and of the
// snapshot; it counts if a clock is or was wrong.
Index first_index_of_epoch(Index known, WallTime time);

struct Epochs {
  std::vector<Epoch> list;  // oldest first; empty until the first restore
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Epochs", &Epochs::list);
  }

  static Epochs of(const StateView& view);
  void begin(Epoch epoch);
  // The record's create_index is current().
  Record record() const;

  // The index at which the current epoch began; 0 before the first restore.
  Index current() const { return list.empty() ? Index{} : list.back().index; }
  // The index that the API shows for the entry at this position of the log.
  Index index_of(Index entry) const;
  // The position of the last entry whose index is not higher than `index`.
  Index entry_at(Index index) const;
};

}  // namespace core::model

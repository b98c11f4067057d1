// SPDX-License-Identifier: MPL-2.0
// The cluster in memory, for schedulers and the leader: a copy of the state that Changes keep up to date,
// with the indexes that StateView's queries need. At start it is rebuilt from the same Changes. A snapshot
// takes constant time whatever the size of the cluster, and may be read on any thread while the cluster goes
// on changing.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::model {

class AllocDisk;

class Cluster {
 public:
  Cluster();
  ~Cluster();
  Cluster(Cluster&&) noexcept;
  Cluster& operator=(Cluster&&) noexcept;

  // REQUIRES: changes come in index order. Objects are shared with the changes, but for allocations: of
  // those the cluster makes records (alloc_record.h).
  void apply(const std::vector<Change>& changes);
  // A summary changes with each of its job's allocations, so it is no Change: it is put once after many. It
  // goes when its job is removed.
  void put(const JobSummary& summary);
  // Calls all functions of the list, in any order and on any threads, and returns when all are done.
  using Together = std::function<void(const std::vector<std::function<void()>>& works)>;
  static void one_by_one(const std::vector<std::function<void()>>& works);
  // Adds all allocations of the state at once, in any order. The result is that of apply() with an
  // AllocChanged for each, but much faster. REQUIRES: the cluster has no allocations yet, and no two have the
  // same id.
  void fill(std::vector<AllocPtr> allocs, const Together& together = one_by_one);
  // The same in steps: load() each allocation, and then call end_loading() before anything else.
  void load(const Allocation& alloc);
  // In place of load(), for an allocation that has ended and stays on the disk. `outline` needs only what
  // EndedAllocs::load() uses. False: the cluster cannot leave it there, so load() it.
  bool load_ended(const Allocation& outline);
  void end_loading(const Together& together = one_by_one);

  // From now on the bulky parts of allocations are left on this disk: those that are loaded, and those that
  // were written and are not among the `recent` newest changes. Ended allocations are left there whole,
  // unless their job has one of these changes. REQUIRES: the cluster has no allocations; a change reaches the
  // disk only after apply().
  void keep_on(std::shared_ptr<const AllocDisk> disk, std::size_t recent);
  bool has_disk() const;
  // All changes so far are being written, and have been written.
  void begin_write();
  void end_write();
  // Reads everything back into memory, so that old views stay right when the disk's content is replaced.
  void recall();

  // Raises the index, also when no object changed. A lower index is ignored.
  void advance(Index index);
  // Raises StateView::services_index(): the last change may have removed an instance, which loading does not
  // see.
  void advance_services(Index index);
  // Sets what StateView::table_index() answers.
  void set_table_indexes(std::span<const Index> by_table);
  Index index() const;
  // The current cluster. Returns the same object until the next change.
  std::shared_ptr<const StateView> snapshot();

 private:
  struct Tables;
  std::unique_ptr<Tables> tables_;
};

}  // namespace core::model

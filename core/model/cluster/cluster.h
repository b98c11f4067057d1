// SPDX-License-Identifier: MPL-2.0
// The cluster in memory, for schedulers and the leader: a copy of the state that Changes keep up to date,
// with the indexes that StateView's queries need. At start it is rebuilt from the same Changes. A snapshot
// takes constant time whatever the size of the cluster, and may be read on any thread while the cluster goes
// on changing.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::model {

class Cluster {
 public:
  Cluster();
  ~Cluster();
  Cluster(Cluster&&) noexcept;
  Cluster& operator=(Cluster&&) noexcept;

  // REQUIRES: changes come in index order. Objects are shared with the changes, not copied.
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
  // Raises the index, also when no object changed. A lower index is ignored.
  void advance(Index index);
  // Raises StateView::services_index(): the last change may have removed an instance, which loading does not
  // see.
  void advance_services(Index index);
  Index index() const;
  // The current cluster. Returns the same object until the next change.
  std::shared_ptr<const StateView> snapshot();

 private:
  struct Tables;
  std::unique_ptr<Tables> tables_;
};

}  // namespace core::model

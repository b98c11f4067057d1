// SPDX-License-Identifier: MPL-2.0
// Groups of one job that are replaced one at a time, such as the members of a quorum. A feature says which
// groups are siblings (feature_table.h). A group's working instances stop only while its siblings are
// healthy. Nothing else waits: neither a first start, nor the replacement of an instance that is broken.
//
// The order is not stored. It follows from the allocations, so a new leader continues it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/model/view.h"
#include "core/sched/feature_table.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

class Turns {
 public:
  // `allocs` are all of the job. `updated` are those that the present plan updates in place. The job and the
  // view must outlive this.
  Turns(const model::Job& job, const std::vector<model::AllocPtr>& allocs, const model::StateView& view,
        const std::set<AllocId>& updated = {});

  // The siblings that must be healthy before the group's next working instance stops.
  std::vector<std::string> awaited(const std::string& group) const;
  // All that holds those instances back, as texts for Evaluation::waits_for. Empty if it is the group's turn,
  // or if it has no working instance to replace.
  std::vector<std::string> missing(const std::string& group) const;
  // Takes from the group's work what has to wait, and returns missing().
  std::vector<std::string> hold(GroupWork& work) const;

 private:
  struct Member {
    const model::TaskGroup* group = nullptr;
    std::int64_t needed = 0;
    std::int64_t working = 0;               // instances that are healthy, or work in an older version
    std::int64_t failing = 0;               // outdated instances that may be broken, but still take turns
    std::set<AllocId> queued;               // outdated instances that stop only in the group's turn
    bool begun = false;                     // it has new instances
    bool unproven = false;                  // an instance that stays is not healthy
    std::vector<std::string> dependencies;  // of depends_on, as far as they hold its update back
  };

  Member survey(const model::TaskGroup& group, const std::vector<model::AllocPtr>& allocs,
                const std::set<AllocId>& updated) const;
  bool has_waited(const std::string& group) const;
  bool starts_after(const std::string& sibling, const std::string& group) const;
  std::vector<std::string> ailing_siblings(const std::string& group) const;

  const model::Job& job_;
  const model::StateView& view_;
  Siblings siblings_;
  std::map<std::string, Member> members_;
};

}  // namespace core::sched

// SPDX-License-Identifier: MPL-2.0
// Moves work off draining nodes. Service allocations go in batches of their group's migrate.max_parallel:
// the next batch is marked once the replacements of the last one are healthy. Batch allocations may finish
// until the deadline; system ones stay until the rest is gone. Past the deadline, or with a negative one, all
// that is left is marked at once. With migrate.surge they are marked to run until their replacements are
// healthy, or the deadline has passed. A storage plugin is marked only when its volumes are unmounted,
// whatever the deadline.
//
// A node is done when its allocations have ended, its volumes are released, and replacements have the data of
// its migrating disks (drain_rest.h). Past the deadline, a hand-over that is under way gets a short overtime;
// then the drain ends and names what it leaves behind.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/leader/agenda.h"
#include "core/leader/drain/drain_rest.h"
#include "core/leader/paced_set.h"
#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::leader {

class Drainer {
 public:
  struct Step {
    std::map<AllocId, model::DesiredTransition> migrate;  // to be marked and their jobs evaluated
    std::vector<NodeId> done;                             // drain complete
    std::map<NodeId, std::string> left_behind;            // of those in `done` that are not empty
  };

  // The next advance() checks all draining nodes of the view.
  void rebuild(const model::StateView& view);
  // Notes the nodes and jobs that advance() has to check after the change. Cheap if it concerns no drain.
  void on_change(const model::Change& change);
  // What to do now, after changes and passed deadlines.
  Step advance(const model::StateView& view, Instant now, WallTime wall);
  bool pending() const { return !dirty_nodes_.empty() || !dirty_jobs_.empty(); }
  std::optional<Instant> next_deadline() const {
    const auto paced = earlier(dirty_nodes_.next_deadline(), dirty_jobs_.next_deadline());
    return earlier(earlier(deadlines_.next(), agenda.next()), earlier(verdicts_due_.next(), paced));
  }

  Agenda<NodeId> agenda;  // those with requests that the state may not show yet

 private:
  struct Draining {
    std::set<model::JobKey> jobs;          // with services or awaited data there, as of the last look
    std::set<AllocId> asked;               // to be marked, but not seen marked yet
    std::set<AllocId> forced;              // the same for those that were marked with `surge` before
    std::set<AllocId> movable;             // may be marked: all work but the storage plugins that are needed
    std::set<model::JobKey> handing_over;  // those of `jobs` whose data is awaited
    std::optional<Instant> overtime_ends;  // unset until the deadline has passed and all work has ended
    bool done_asked = false;
  };

  void forget(const NodeId& node);
  void look_at(const NodeId& id, const model::StateView& view, Instant now, WallTime wall, Step& step);
  bool past_deadline(const model::Node& node, Instant now, WallTime wall);
  bool waits_for_hand_over(const model::Node& node, const DrainRest& rest, bool forced, Instant now);
  void watch_jobs(const NodeId& id, Draining& draining, std::set<model::JobKey> jobs);
  void next_batches(const model::JobKey& key, const model::StateView& view, Instant now, WallTime wall,
                    Step& step);
  void next_batch(const model::TaskGroup& group, const std::vector<model::AllocPtr>& allocs, Instant now,
                  WallTime wall, Step& step);
  bool waits_for_verdict(const model::Allocation& alloc, Instant now, WallTime wall);
  void force(const model::Allocation& alloc, Step& step);
  void mark(const model::Allocation& alloc, Step& step);
  bool marked(const model::Allocation& alloc) const;

  std::map<NodeId, Draining> draining_;
  std::map<model::JobKey, std::set<NodeId>> nodes_of_;  // Draining::jobs the other way round
  PacedSet<NodeId> dirty_nodes_{20us};
  PacedSet<model::JobKey> dirty_jobs_{20us};
  Deadlines<NodeId> deadlines_;
  Deadlines<std::pair<model::JobKey, AllocId>> verdicts_due_;
};

}  // namespace core::leader

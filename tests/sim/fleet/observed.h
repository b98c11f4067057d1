// SPDX-License-Identifier: MPL-2.0
// What the servers have committed, seen from outside. It remembers what a restore makes them forget.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "core/server/applied.h"
#include "tests/sim/world.h"

namespace sim::fleet {

class Observed {
 public:
  explicit Observed(World& world) : world_(world) {}

  // Call with each batch of each server.
  void follow(const core::server::Applied& applied);

  // The newest state of any server. REQUIRES: begun().
  const core::model::StateView& state() const { return *view_; }
  bool begun() const { return view_ != nullptr; }
  core::FeatureLevel level() const;
  bool founded() const { return level() >= core::kOldestLevel; }
  std::uint64_t restores() const { return restores_; }
  std::size_t allocs() const { return placed_.size(); }
  // As it was placed; null if it never was.
  core::model::AllocPtr alloc(const core::AllocId& id) const;
  // Whether the node was down, disconnected or unknown at any moment since then.
  bool was_away(const core::NodeId& node, core::Instant since) const;
  // The same without the time in which it was unknown.
  bool was_down(const core::NodeId& node, core::Instant since) const;
  // As was_away() for the allocation's node, since the allocation was placed.
  bool was_away(const core::model::Allocation& alloc) const;
  bool was_lost(const core::AllocId& alloc) const { return lost_.contains(alloc); }
  bool was_purged(const core::NodeId& node) const { return purged_.contains(node); }

  // Called for each record that is changed, or removed.
  std::function<void(const core::model::Record&, bool)> on_record;

 private:
  void note(const core::model::Node& node);
  void note(const core::model::AllocPtr& alloc);

  struct Placed {
    core::model::AllocPtr alloc;
    core::Instant at;
  };

  World& world_;
  core::Index applied_;
  std::shared_ptr<const core::model::StateView> view_;
  std::uint64_t restores_ = 0;
  std::map<core::AllocId, Placed> placed_;
  std::set<core::AllocId> lost_;
  std::set<core::NodeId> purged_;
  std::map<core::NodeId, core::Instant> away_until_, down_until_;  // Instant::max(): it still is
};

// The name that the node's machine was given first.
std::string machine_name(const core::NodeId& node);
// The first digits of its id, with its name.
std::string label(const core::model::Allocation& alloc);

}  // namespace sim::fleet

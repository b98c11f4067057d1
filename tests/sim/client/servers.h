// SPDX-License-Identifier: MPL-2.0
// The servers as one client sees them: they assign allocations, take reports, and are away at times.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/client/io.h"
#include "core/client/services/catalog_syncer.h"
#include "tests/sim/world.h"

namespace sim::client {

inline core::Error no_server() { return {core::Errc::unavailable, "no server answers"}; }

class Servers {
 public:
  using Reply = std::function<void(const core::client::Input&)>;
  static constexpr std::chrono::seconds kTtl{10}, kGrace{2};
  explicit Servers(World& world) : world_(world) {}

  void place(core::model::Allocation alloc);
  void stop(const core::AllocId& id);
  // Registers a new version of the allocation's job, and asks the node to prefetch it.
  void update(const core::AllocId& id, core::model::Job job);
  // Updates the allocation in place, with a new revision of its mounted attachment.
  void update_mount(const core::AllocId& id);
  core::Result<core::model::JobPtr> newest_job(const core::JobId& id) const;
  // Those that update() has registered, oldest first.
  std::vector<core::model::JobPtr> versions(const core::JobId& id) const {
    return versions_.contains(id) ? versions_.at(id) : std::vector<core::model::JobPtr>();
  }
  // For this time an allocation with the name is stopping on another node.
  void stop_elsewhere(const std::string& name, core::Duration length);
  bool stops_elsewhere(const std::string& name) const { return elsewhere_.contains(name); }
  // Until this time is over, every request fails.
  void go_away(core::Duration length);
  void take(const core::client::Request& request, const Reply& reply);
  bool away() const { return world_.now() < away_until_; }
  core::Instant away_until() const { return away_until_; }
  // When the last registration or heartbeat arrived.
  core::Instant heard_at() const { return heard_at_; }
  // The node is down: its connection ends, and its allocations without a lease are stopped.
  void give_work_away();
  bool given_away(const core::AllocId& id) const { return given_away_.contains(id); }
  // REQUIRES: stop() was called for it.
  core::Instant stopped_at(const core::AllocId& id) const { return stopped_at_.at(id); }
  // Garbage collection: no allocation is assigned any more.
  void purge();
  core::Status update_catalog(const core::client::services::CatalogSyncer::Update& update);
  const std::set<std::string>& catalog() const { return catalog_; }

  // With what the client has reported of them.
  const std::map<core::AllocId, core::model::Allocation>& allocs() const { return allocs_; }

 private:
  core::client::Input answer(const core::client::Register&) const;
  core::client::Input answer(const core::client::Heartbeat&) const;
  core::client::Input answer(const core::client::Watch&) const;
  core::client::Input answer(const core::client::Fetch& fetch) const;
  core::client::Input answer(const core::client::Report& report);
  void changed(core::model::Allocation& alloc);

  World& world_;
  core::Index index_;
  std::map<core::AllocId, core::model::Allocation> allocs_;
  std::set<std::string> elsewhere_, catalog_;
  std::map<core::JobId, std::vector<core::model::JobPtr>> versions_;
  bool purged_ = false;
  Reply watcher_;
  core::Instant away_until_{}, heard_at_{};
  std::set<core::AllocId> given_away_;
  std::map<core::AllocId, core::Instant> stopped_at_;
};

}  // namespace sim::client

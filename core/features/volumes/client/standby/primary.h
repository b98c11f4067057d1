// SPDX-License-Identifier: MPL-2.0
// The step function that holds the leases of this node's volumes that have a standby.
//
// The standby extends a lease by returning a Stamp. While it is silent, the servers are asked instead. Each
// lease counts from a moment before it was granted, so a late message extends nothing.
//
// It also asks the standby for a copy when a volume's last task has ended, hands the volumes over at a
// shutdown, and announces the orderly stop of the agent, so that no automatic failover gives up writes for
// it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/features/volumes/client/reconcile.h"
#include "core/features/volumes/client/standby/hand_over.h"
#include "core/features/volumes/client/standby/pool.h"

namespace core::client::standby {

// A reading of the lease clock (the time since boot), taken by one run of the primary's agent.
struct Stamp {
  std::string agent = {};
  Duration since_boot = {};
  bool stopping = false;  // the agent is about to stop, and the standby's copy may lack writes
  // The lease that the agent takes when this stamp is returned.
  Duration lease = limits::kStandbyLease;
  bool wants_copy = false;  // the last task of a volume has ended since the standby's copy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Agent", &Stamp::agent);
    visit("SinceBoot", &Stamp::since_boot);
    visit("Stopping", &Stamp::stopping);
    visit("Lease", &Stamp::lease);
    visit("WantsCopy", &Stamp::wants_copy);
  }
};

// A volume that is bound by a lease. It is stored, so that an agent knows of the lease when it starts without
// the servers.
struct LeasedVolume {
  std::string ns = {};
  model::StandbyMember member = {};
  std::string pairing = {};  // empty: the volume has left, and nothing extends its lease
  bool waived = false;       // see model::VolumeStandby
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &LeasedVolume::ns);
    visit("Volume", &LeasedVolume::member);
    visit("PairingID", &LeasedVolume::pairing);
    visit("Waived", &LeasedVolume::waived);
  }
  friend bool operator==(const LeasedVolume&, const LeasedVolume&) = default;
};
using LeasedVolumes = std::vector<LeasedVolume>;

// The leased volumes with which an agent starts: `stored`, without the volumes whose data has left the node.
// If `stored` could not be read, all known volumes, since any may have a standby.
LeasedVolumes leased_at_start(Result<LeasedVolumes> stored, volumes::Disk& disk);

class Primary {
 public:
  // Save and a report are answered by Unit once they are durable; AskServers by NodeOrders that are no older
  // than the request.
  struct Save {
    LeasedVolumes volumes;
  };
  struct AskServers {};
  using Request = std::variant<Save, AskServers, model::StandbyReport>;
  using Replied = Reply<std::variant<Unit, model::NodeOrders>>;

  struct Extended {
    std::string pairing;
    Stamp stamp;
  };
  // The standby has a snapshot that was taken after `stamp` was made.
  struct Copied {
    std::string pairing;
    Stamp stamp;
  };
  // The result of users_by_volume() for names(). Needed after orders, after each change of an allocation, and
  // for Output::wants_users.
  struct InUse {
    UsersByVolume users;
    volumes::Names changed = {};  // those of that allocation, whose task may have come and gone
  };
  // The machine shuts down, and waits for Output::handed_over.
  struct ShuttingDown {};
  // The agent wants to stop, and waits for Output::may_stop.
  struct Stopping {};
  using Input = std::variant<volumes::Orders, Extended, Copied, InUse, ShuttingDown, Stopping, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    std::optional<VolumeLeases> leases;  // for the Client, before source_of() is called again
    Calls<Request> calls;
    bool may_stop = false;
    std::vector<RestartAsked> restarts = {};  // may_start() then holds these tasks
    bool wants_users = false, handed_over = false;
  };

  // `agent` differs for each run. Step it once before the Client starts a task.
  // REQUIRES: `lease`, which it takes from standbys, is from limits::kServersLease to limits::kStandbyLease.
  Primary(NodeId self, std::string agent, LeasedVolumes saved, Duration lease = limits::kStandbyLease);
  Primary(const Primary&) = delete;
  Primary& operator=(const Primary&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

  bool has_volumes() const { return !volumes_.empty(); }
  volumes::Names names() const;  // of those that have a standby
  // For StartStep::standby. Ask again after each step.
  bool may_start(const model::Allocation& alloc) const;
  // stamp_for() and source_of() return Errc::busy if this node does not know the pairing.
  Result<Stamp> stamp_for(const std::string& pairing, Instant since_boot) const;
  // The volumes of a snapshot. No standby has a copy before their tasks are bound by its lease.
  Result<Members> source_of(const std::string& pairing) const;

 private:
  enum class Work { save, ask, report, stop, hand_over };
  struct Held {
    Instant ends = {};
    Instant ask_from = {};  // the standby counts as silent from then on
  };
  struct Stop {
    Instant deadline;                      // of the wait for the servers
    std::set<std::string> complete = {};   // pairings whose standby has every write; their tasks cannot start
    std::set<std::string> announced = {};  // pairings for which the servers have stored the stop
  };

  void on(const volumes::Orders& orders);
  void on(const Extended& in);
  void on(const Copied& in);
  void on(const InUse& in);
  void on(const ShuttingDown&);
  void on(const Stopping&);
  void on(const Replied& in);
  void on(const Woke&);
  void extend(const std::string& pairing, Held by);
  void ask_if_due();
  void end_if_deposed(const model::NodeOrders& orders);
  void end_waivers();
  VolumeLeases leases() const;
  HandOver::Facts facts() const;
  bool lacks_last_writes(const std::string& pairing) const;
  bool has_every_write(const std::string& pairing) const;
  std::optional<model::StandbyReport> next_report() const;

  NodeId self_;
  std::string agent_;
  Duration lease_;
  Now now_;
  LeasedVolumes volumes_, saving_, saved_;
  std::map<std::string, Held> held_;             // by the volume's id
  std::set<std::string> fenced_;                 // pairings that fail over, and so have had their first copy
  std::map<std::string, Instant> idle_since_;    // by id: the volumes that no task has
  std::map<std::string, Instant> copied_after_;  // by pairing
  std::optional<Stop> stop_;
  std::map<std::string, Instant> pinged_;              // by pairing
  std::map<std::string, std::string> ending_waivers_;  // by pairing
  volumes::Orders orders_;
  UsersByVolume users_;
  std::optional<HandOver> hand_over_;
  Instant servers_heard_;
  bool wants_users_ = false;
  std::optional<model::StandbyReport> resumed_;  // clears the stop of an earlier agent
  model::StandbyReport reporting_;
  Instant asked_;
  VolumeLeases told_;
  Outbox<Request> outbox_;
  Waits<Work, Request> waits_{outbox_};
};

}  // namespace core::client::standby

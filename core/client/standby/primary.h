// SPDX-License-Identifier: MPL-2.0
// The step function that holds the leases of this node's volumes that have a standby.
//
// The standby extends a lease by returning a Stamp. While it is silent, the servers are asked instead. Each
// lease counts from a moment before it was granted, so a late message extends nothing.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/client/standby/pool.h"
#include "core/client/volumes/reconcile.h"

namespace core::client::standby {

// A moment on the clock of leases of one run of an agent.
struct Stamp {
  std::string agent = {};
  Duration since_boot = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Agent", &Stamp::agent);
    visit("SinceBoot", &Stamp::since_boot);
  }
};

// Stored, so that an agent that starts without the servers knows it.
struct LeasedVolume {
  std::string ns = {};
  model::StandbyMember member = {};
  std::string pairing = {};  // empty: the volume has left, and nothing extends its lease
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &LeasedVolume::ns);
    visit("Volume", &LeasedVolume::member);
    visit("PairingID", &LeasedVolume::pairing);
  }
  friend bool operator==(const LeasedVolume&, const LeasedVolume&) = default;
};
using LeasedVolumes = std::vector<LeasedVolume>;

// What an agent starts with: `stored` without the volumes whose data has left, or if that cannot be read,
// all volumes that may have a standby.
LeasedVolumes leased_at_start(Result<LeasedVolumes> stored, volumes::Disk& disk);

class Primary {
 public:
  // Answered by Unit once it is durable; by NodeOrders that are no older than the request.
  struct Save {
    LeasedVolumes volumes;
  };
  struct AskServers {};
  using Request = std::variant<Save, AskServers>;
  using Replied = Reply<std::variant<Unit, model::NodeOrders>>;

  struct Extended {
    std::string pairing;
    Stamp stamp;
  };
  using Input = std::variant<volumes::Orders, Extended, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    std::optional<VolumeLeases> leases;  // for the Client, before source_of() is called again
    Calls<Request> calls;
  };

  // `agent` differs for each run. Step it once before the Client starts a task.
  Primary(NodeId self, std::string agent, LeasedVolumes saved);
  Primary(const Primary&) = delete;
  Primary& operator=(const Primary&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

  // Errc::busy for both: this node does not have that pairing.
  Result<Stamp> stamp_for(const std::string& pairing, Instant since_boot) const;
  // The volumes of a snapshot. No standby has a copy before their tasks are bound by its lease.
  Result<Members> source_of(const std::string& pairing) const;

 private:
  enum class Work { save, ask };
  void on(const volumes::Orders& orders);
  void on(const Extended& in);
  void on(const Replied& in);
  void on(const Woke&);
  void extend(const std::string& pairing, Instant until);
  void ask_if_due();

  NodeId self_;
  std::string agent_;
  Now now_;
  LeasedVolumes volumes_, saving_, saved_;
  std::map<std::string, Instant> ends_;  // by the volume's id
  std::set<std::string> fenced_;         // pairings that fail over, and so have had their first copy
  Instant asked_;
  VolumeLeases told_;
  Outbox<Request> outbox_;
  Waits<Work, Request> waits_{outbox_};
};

}  // namespace core::client::standby

// SPDX-License-Identifier: MPL-2.0
// The step function of a node that is the standby of volumes. Only the standby calls; the primary answers.
//
//   Ping, every two seconds: gets a Stamp, and returns the last one, which extends the lease
//   Pull, at each `every`, and when a Stamp wants it: has a snapshot taken, and receives its difference to
//   the last a failover:              no more extensions ─> Save ─> the last one runs out ─> Pull ─> Promote
//   ─> report
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/features/volumes/client/standby/primary.h"

namespace core::client::standby {

class Replica {
 public:
  using Order = model::StandbyOrder;

  // Answered by Unit once it is durable.
  struct Save {
    std::vector<Order> orders;
  };
  // Answered by Stamp. Errc::unavailable: the primary was not reached.
  struct Ping {
    Order order;
    bool through_servers = false;
    std::optional<Stamp> extends = {};
    std::optional<Stamp> copied = {};  // see Primary::Copied
  };
  // Answered by Copy. One that fails or is cancelled leaves the last copy as it is.
  // Errc::corrupt: the stream could not be applied.
  struct Pull {
    Order order;
    bool through_servers = false;
    bool whole = false;                          // not as a difference
    std::optional<model::VolumeMove> move = {};  // its volumes must be at rest, and fill_target() follows
  };
  // promote() and drop() of pool.h.
  struct Promote {
    Order order;
  };
  struct Drop {
    Order order;
    bool keep = true;
  };
  using Request = std::variant<Save, Ping, Pull, Promote, Drop, model::StandbyReport>;
  using Replied = Reply<std::variant<Unit, Stamp, Copy, Promoted>>;

  // A pass of VolumeMover. REQUIRES: serves(move).
  struct PassAsked {
    CallId pass = 0;
    model::VolumeMove move;
  };
  // The agent wants to stop, and waits for Output::may_stop.
  struct Stopping {};
  using Input = std::variant<volumes::Orders, PassAsked, Stopping, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    std::vector<std::pair<CallId, Status>> passes;  // that have ended
    bool may_stop = false;
  };

  // `saved`: by the last agent, with the copies that the pool has.
  using Stored = std::vector<std::pair<Order, std::optional<Copy>>>;
  Replica(NodeId self, const Stored& saved, Instant now, Logger logger);
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

  // Whether a working standby on this node has all volumes of the move.
  bool serves(const model::VolumeMove& move) const { return !pairing_for(move).empty(); }

 private:
  enum class Lane { save, ping, work, report, stop };
  using Key = std::pair<std::string, Lane>;

  struct Following {};
  struct Fenced {
    unsigned pulls = 0;  // after the end of all leases
  };
  struct Finished {
    model::TrashIds entries;  // empty if the promotion has failed
  };
  struct Dropping {
    bool keep = true;
  };
  struct Entry {
    Order order;
    std::optional<Copy> copy = {};
    Instant lease_ends = {};  // no lease that it has given lasts longer
    std::variant<Following, Fenced, Finished, Dropping> state = Following{};
    std::optional<Stamp> stamp = {};
    std::optional<Instant> heard = {};  // when `stamp` arrived
    std::optional<Stamp> pulling = {},
                         copied = {};  // the last stamps before the present pull, and before `copy`
    std::string stopped_agent = {};    // see model::VolumeStandby
    Instant created = {}, work_due = {}, details_due = {}, pulled = {};
    WallTime reported_copy = {};
    bool through_servers = false, promoting = false;
    std::string error = {};
    Backoff retry{500ms, 1min};
    unsigned bad_streams = 0;  // since the last copy
    std::vector<PassAsked> passes = {};
    bool pulls_for_pass = false;  // the current pull serves passes.front()
  };

  void on(const volumes::Orders& orders);
  void on(const PassAsked& in);
  void on(const Stopping&);
  void on(const Replied& in);
  void on(const Woke&);
  void follow(Entry& entry, const Order& order);
  void on_pinged(Entry& entry, const Result<Stamp>& stamp);
  void on_pulled(Entry& entry, const Result<Copy>& copy);
  void on_promoted(Entry& entry, const Result<Promoted>& promoted);
  void note_stop(Entry& entry);
  void abandon_work(Entry& entry, const Error& why);

  void save();
  void ping(Entry& entry);
  void work(Entry& entry);
  void pull(Entry& entry);
  void report(Entry& entry);
  bool in_contact(const Entry& entry) const;
  std::string pairing_for(const model::VolumeMove& move) const;
  static Key key_of(const Entry& entry, Lane lane) { return {entry.order.standby.pairing, lane}; }

  NodeId self_;
  Logger log_;
  Now now_;
  std::map<std::string, Entry> entries_;                // by pairing
  std::uint64_t version_ = 0, saving_ = 0, saved_ = 0;  // versions of the entries' orders
  std::optional<Instant> stop_by_;                      // the agent stops then at the latest
  Output out_;
  Outbox<Request> outbox_;
  Waits<Key, Request> waits_{outbox_};
};

// The argument for a new Replica.
Replica::Stored with_copies(const std::vector<Replica::Order>& saved, Pool& pool);

}  // namespace core::client::standby

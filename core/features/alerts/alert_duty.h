// SPDX-License-Identifier: MPL-2.0
// Carries out the `alert` blocks and the stored receivers. Invariant I26: each problem that outlasts its hold
// is announced, and so is its end, whatever the receiver did with other messages.
//
// The leader is the only writer of a ledger. It works on its own copy, proposes that whenever it has changed,
// and posts a message once the message is stored. A leader that cannot store, as with a full disk, posts
// nevertheless. While there is no leader, each server that has known one, in this run or an earlier one,
// alerts about that from a ledger in memory.
#pragma once

#include "core/base/log.h"
#include "core/features/alerts/alerter.h"
#include "core/features/alerts/courier.h"
#include "core/features/alerts/heartbeat.h"
#include "core/features/alerts/outage_watch.h"
#include "core/features/alerts/repeater.h"
#include "core/leader/problems/tracker.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"

namespace core::server {

class AlertDuty {
 public:
  struct Moment {
    const model::StateView& view;
    leader::ProblemTracker* problems = nullptr;  // null: this server does not lead
    bool disk_full = false;
    bool writes = false;  // this server leads, and its entries get committed
    Rng& rng;
    const Logger& log;
    Instant now;
    WallTime wall;
  };
  struct Actions {
    std::vector<alert::Post> posts;
    std::vector<alert::Ping> pings;
    std::optional<alert::Mark> mark;
    model::RecordsChanged store;  // to be proposed, unless it is empty
  };

  // `had_leader`: this server has been a member of a working cluster before this start.
  void start(raft::EntryId log_end, bool had_leader);
  void step(const alert::Input& input, const Moment& at);
  void on_leader(std::optional<ServerId> leader, raft::EntryId log_end, Instant now);
  // For every server.
  void on_applied(const Applied& applied, bool leads);
  // For the leader, after an applied change.
  void on_change(const model::Change& change);
  // The leader's duties were built, after an election or a restore.
  void rebuild() { rebuilt_ = true; }
  Actions advance(const Moment& at);
  std::optional<Instant> next_deadline() const { return deadline_; }

 private:
  // One ledger, and the state of its delivery to the receiver.
  struct Outlet {
    health::Ledger ledger = {};
    std::optional<alert::Alerter> alerter = {};
    alert::Courier courier = {};
    alert::Repeater repeater = {};
    std::uint64_t ticket = 0;  // of the request under way; 0: none
    std::string message = {};  // the id of the message in that request
  };
  struct Leading {
    Outlet outlet = {};
    std::uint64_t proposed = 0;  // the last revision of the ledger that was proposed
    std::optional<Instant> proposed_at = {}, unstored_since = {}, failing_since = {};
    std::optional<Instant> accepting_since = {};  // after the last refusal
    bool tells_own_failure = false;
  };
  struct Channel {
    alert::Rule rule;
    std::optional<Leading> leading = {};
    Outlet leaderless = {};
    alert::Repeater stale_repeater = {};             // of the stored alerts, while there is no leader
    std::optional<alert::Heartbeat> heartbeat = {};  // while this server leads
    std::uint64_t ping = 0;                          // the ticket of its call under way
  };

  void on(const alert::Recalled& in, const Moment& at);
  void on(const alert::Configured& in, const Moment& at);
  void on(const alert::Posted& in, const Moment& at);
  void use_rules(const Moment& at);
  void set_leaderless(bool lacks, std::string seed, Instant now);
  void await_first_leader(Instant now);
  void watch_outages(const Moment& at, Actions& out);
  void announce_outage(const alert::Rule& rule, health::Ledger& ledger, const Moment& at) const;
  void beat(Channel& channel, const Moment& at, Actions& out);
  void report_receivers(const Moment& at);
  void follow_problems(const Moment& at);
  void follow_silences(const Moment& at, Actions& out);
  void lead(Channel& channel, const Moment& at, Actions& out);
  void follow_failures(Leading& leading, Instant now);
  void store(Channel& channel, const health::Ledger* stored, const Moment& at, Actions& out);
  void watch_leader(Channel& channel, const Moment& at, Actions& out);
  void deliver(const alert::Rule& rule, Outlet& outlet, const alert::Courier::MayPost& may_post,
               const Moment& at, Actions& out);
  void repeat(const alert::Rule& rule, Outlet& outlet, alert::Repeater& repeater,
              const health::Ledger& ledger, const Moment& at, Actions& out);
  bool is_silenced(const health::Alert& alert, WallTime wall) const;
  void wake_at(std::optional<Instant> at) { deadline_ = earlier(deadline_, at); }

  std::optional<alert::Configured> configured_;
  bool rules_changed_ = false;
  std::vector<Channel> channels_;
  alert::OutageWatch outages_;
  raft::EntryId log_end_at_start_;
  bool awaits_first_leader_ = false;
  std::optional<Instant> first_leader_due_;
  std::vector<health::Silence> silences_;
  std::optional<Instant> silences_at_;  // when they are read again
  std::optional<ServerId> last_leader_;
  bool has_leader_ = false, leaderless_ = false;
  // The same on servers with the same log, so that their "no leader" messages have the same id.
  std::string seed_;
  bool led_ = false, rebuilt_ = false;
  bool news_ = false;                      // advance() has something to do before the deadline
  std::vector<health::Problem> reported_;  // of the receivers
  std::uint64_t tickets_ = 0;
  std::optional<Instant> deadline_;
};

}  // namespace core::server

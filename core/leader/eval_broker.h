// SPDX-License-Identifier: MPL-2.0
// Hands pending evaluations to schedulers: highest priority first, oldest first among equals, and at most one
// of a job at a time. An evaluation is leased under a token; it is done when acknowledged, and comes back
// when refused or when the lease runs out. After kDeliveries leases it is given up and reported by
// take_failed(). When an evaluation ends and several of its job are held back, the newest one will see
// everything that the others were made for. Those for which no user waits are then reported by
// take_superseded().
//
//   enqueue -> waiting (Wait, WaitUntil) -> ready -> leased -> ack: forgotten, the job's next is ready
//                       held back while another of its job is ready or leased    nack: ready again later
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/base/rng.h"
#include "core/model/alloc/eval.h"

namespace core::leader {

// The loss of many nodes makes an evaluation for each node and job, more than a write or a turn can hold.
inline constexpr std::size_t kEvalsInWrite = 2048;
inline constexpr Duration kEvalWritesApart = 100ms;
inline constexpr Duration kNackTimeout = 60s;
inline constexpr std::uint32_t kDeliveries = 3;
// The end of a reported evaluation has to be written into the state. If it is not there after this time, the
// evaluation is reported again.
inline constexpr Duration kReportAgain = 30s;
// No timer notices that the wall clock was corrected, so WaitUntil is compared with it at least this often.
inline constexpr Duration kClockCheck = 30s;

// True for the evaluation of a system job after a change of a node. It goes before all others: a service can
// use the room of any node, but would leave this one without its log shipper for good.
inline bool equips_node(const model::Evaluation& eval) {
  return !eval.node_id.empty() && eval.type == "system";
}

struct Lease {
  model::EvalPtr eval;
  std::string token;
};

class EvalBroker {
 public:
  // `rng` draws tokens.
  explicit EvalBroker(Rng rng) : rng_(rng) {}

  // Evaluations of these types are not taken from now on.
  void refuse(std::set<std::string> types) { refused_ = std::move(types); }
  // Ignored when the broker holds the evaluation already, or refuses its type. `wall` is what WaitUntil is
  // compared with.
  void enqueue(model::EvalPtr eval, Instant now, WallTime wall);
  // An evaluation that is not enqueued yet will go before the others of its priority.
  void prefer(const EvalId& eval);
  // The next evaluation, leased until now + kNackTimeout; nothing when none is ready.
  std::optional<Lease> dequeue(Instant now);
  // What dequeue() would lease; null when none is ready.
  const model::Evaluation* peek() const;
  // Does `token` hold the lease?
  bool outstanding(const EvalId& eval, const std::string& token) const;
  // Acknowledges or refuses a lease; false if the token does not hold it. A refused evaluation is ready again
  // after a while: 1 s the first time, then (deliveries - 1) * 20 s.
  bool ack(const EvalId& eval, const std::string& token);
  bool nack(const EvalId& eval, const std::string& token, Instant now);
  // The evaluation has ended or is gone from the state: forgets it, whatever it was waiting for.
  void remove(const EvalId& eval);

  // Moves what has waited long enough and takes back leases that ran out.
  void advance(Instant now, WallTime wall);
  std::optional<Instant> next_deadline() const;
  // Evaluations that were leased kDeliveries times in vain, and those that a newer one of their job made
  // needless, in id order. They stay held until remove().
  std::vector<model::EvalPtr> take_failed(Instant now) { return take(failed_, now); }
  std::vector<model::EvalPtr> take_superseded(Instant now) { return take(superseded_, now); }

  std::size_t ready() const { return ready_.size(); }
  std::size_t leased() const { return leases_.size(); }
  std::size_t waiting() const { return timers_.size(); }
  std::size_t held_back() const { return held_back_count_; }

 private:
  struct Held {
    model::EvalPtr eval;
    std::uint32_t deliveries = 0;
    enum class Where { waiting, held_back, ready, leased, failed, superseded } where = Where::waiting;
  };
  // Those that equip a node, then the highest priority, then the preferred, the oldest, and id.
  using Rank = std::tuple<std::int64_t, bool, Index, EvalId>;
  Rank rank(const model::Evaluation& eval) const {
    return {equips_node(eval) ? std::numeric_limits<std::int64_t>::min() : -eval.priority,
            !preferred_.contains(eval.id), eval.create_index, eval.id};
  }

  // Every evaluation that is held is in exactly one place.
  void check() const;
  void make_ready(Held& held);
  void leave(const EvalId& id, Held& held);
  void release_job(const model::JobKey& job, const EvalId& eval);
  void supersede(const model::JobKey& job);
  void give_back(const EvalId& id, Held& held, Instant now);
  void report_again(Instant now);
  std::vector<model::EvalPtr> take(std::set<EvalId>& ended, Instant now);

  Rng rng_;
  std::set<std::string> refused_;
  std::map<EvalId, Held> held_;
  std::set<EvalId> preferred_;
  std::set<Rank> ready_;
  std::map<model::JobKey, EvalId> active_;             // the job's evaluation that is ready or leased
  std::map<model::JobKey, std::set<Rank>> held_back_;  // the job's others
  std::size_t held_back_count_ = 0;
  std::map<EvalId, std::string> leases_;
  Deadlines<EvalId> lease_ends_;
  Deadlines<EvalId> timers_;
  std::set<EvalId> failed_, superseded_;  // to be reported
  Deadlines<EvalId> reported_;            // until when their end should be in the state
};

}  // namespace core::leader

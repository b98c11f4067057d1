// SPDX-License-Identifier: MPL-2.0
// Decides for one rule when an alert begins, gets worse and ends, and writes that into the ledger. Once a
// second it examines the problems whose alert may have to change, and no others.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "core/base/rng.h"
#include "core/features/alerts/alert_io.h"

namespace core::server::alert {

class Alerter {
 public:
  struct Moment {
    std::function<bool(const health::Alert&)> silenced;
    std::function<std::string(const health::Problem&)> describe;
    Instant now;
    WallTime wall;
  };

  // `problems`: all current problems. A hold counts from the problem's own beginning, so a new leader does
  // not restart the hold.
  Alerter(Rule rule, const std::map<std::string, health::Problem>& problems, health::Ledger& ledger,
          Instant now, WallTime wall);

  // The problem has begun or changed; null: it has ended.
  void note(const std::string& id, const health::Problem* problem, Instant now);
  // Silences may have ended.
  void reconsider(Instant now);
  // Returns whether it has changed the ledger.
  bool advance(health::Ledger& ledger, const Moment& at, Rng& rng);
  std::optional<Instant> next_deadline() const { return look_at_; }
  // Null if the problem has ended.
  const health::Problem* problem(const std::string& id) const;

 private:
  // A period during which a condition has held. Short interruptions do not end it.
  struct Spell {
    std::optional<Instant> first = {}, ended = {};
    void set(bool on, Instant now);
    bool on() const { return first && !ended; }
  };
  struct Watched {
    health::Problem problem = {};
    Spell present = {}, critical = {};
    bool owed = false;                       // it has outlasted its hold while the outbox was full
    std::map<std::string, Spell> down = {};  // by group
  };
  struct Due {
    std::vector<std::string> begun, ended, milder;  // ids of problems; `begun` includes those that got worse
    std::vector<std::pair<std::string, std::string>> recovered;  // pairs of a problem and a group
  };
  using Open = std::map<std::string, health::Alert*>;  // by problem

  bool wants(const health::Problem& problem) const;
  void unsettle(const std::string& id, Instant now);
  struct GroupNews {
    std::optional<Instant> down_since;  // of the first group that is down, and was not announced
    bool recovering = false;            // an announced group is not down now
  };
  static GroupNews compare_groups(Watched& watched, const health::Alert& alert, Instant now, Due& due);
  Due find_due(const Open& open, const Moment& at);
  Due gathered(Due due, const Open& open, Instant now) const;
  void announce(const std::vector<std::string>& ids, health::Ledger& ledger, const Moment& at, Rng& rng);
  void resolve(const std::vector<std::string>& ids, health::Ledger& ledger, WallTime wall, Rng& rng);

  Rule rule_;
  std::map<std::string, Watched> watched_;
  std::set<std::string> unsettled_, silenced_;
  std::optional<Instant> look_at_;
};

}  // namespace core::server::alert

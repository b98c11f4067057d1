// SPDX-License-Identifier: MPL-2.0
// Decides when and how a running task reacts to changed template files.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/model/job/task.h"

namespace core::client::hooks {

// Whether a template of the task has change_mode = "rolling".
bool restarts_in_turn(const model::Task& task);

struct Reaction {
  bool restart = false;
  bool restart_in_turn = false;  // after other instances of the group (change_mode = "rolling")
  // Both empty if the task is restarted at once.
  std::set<std::string> signals;
  std::vector<model::ChangeScript> scripts;
};

class Reactions {
 public:
  explicit Reactions(Rng rng) : rng_(rng) {}

  // Call when files have changed. Many tasks may change at the same time, so each waits for a random time up
  // to `splay`. Further changes in this time are handled together.
  void changed(const std::vector<const model::Template*>& files, Instant now);
  std::optional<Instant> next_deadline() const { return at_; }
  // The task starts with the files as they are now: it need not react to earlier changes.
  void forget() { next_ = {}, at_.reset(); }
  // Returns the reaction that is due, once.
  std::optional<Reaction> take(Instant now);

 private:
  Rng rng_;
  Reaction next_;
  std::optional<Instant> at_;
};

// Delays rendering after a change: until there were no more changes for `min`, but at most `max` after the
// first.
class Debounce {
 public:
  Debounce(Duration min, Duration max) : min_(min), max_(max) {}

  void changed(Instant now);
  void reset() { first_.reset(), last_ = {}; }
  std::optional<Instant> next_deadline() const;

 private:
  Duration min_, max_;
  std::optional<Instant> first_;
  Instant last_;
};

}  // namespace core::client::hooks

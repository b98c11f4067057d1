// SPDX-License-Identifier: MPL-2.0
// Decides when and how a running task reacts to changed template files. No I/O.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/model/job/template.h"

namespace agent::client {

struct Reaction {
  bool restart = false;
  bool restart_in_turn = false;  // after other instances of the group (change_mode = "rolling")
  // Both empty if the task is restarted at once.
  std::set<std::string> signals;
  std::vector<core::model::ChangeScript> scripts;
};

class Reactions {
 public:
  explicit Reactions(core::Rng rng) : rng_(rng) {}

  // Call when files have changed. Many tasks may change at the same time, so each waits for a random time up
  // to `splay`. Further changes in this time are handled together.
  void changed(const std::vector<const core::model::Template*>& files, core::Instant now);
  std::optional<core::Instant> next_deadline() const { return at_; }
  // The task starts with the files as they are now: it need not react to earlier changes.
  void forget() { next_ = {}, at_.reset(); }
  // Returns the reaction that is due, once.
  std::optional<Reaction> take(core::Instant now);

 private:
  core::Rng rng_;
  Reaction next_;
  std::optional<core::Instant> at_;
};

// Delays rendering after a change: until there were no more changes for `min`, but at most `max` after the
// first.
class Quiet {
 public:
  Quiet(core::Duration min, core::Duration max) : min_(min), max_(max) {}

  void news(core::Instant now);
  void rendered() { first_.reset(), last_ = {}; }
  std::optional<core::Instant> next_deadline() const;

 private:
  core::Duration min_, max_;
  std::optional<core::Instant> first_;
  core::Instant last_;
};

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
// When a duty looks at each of its subjects. A subject for which it has proposed an event is due again when
// the outcome of that is known, so no duty has a timeout for its proposals.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/containers/deadlines.h"

namespace core::leader {

using OnOutcome = std::function<void(bool applied, Instant now)>;

template <class Subject>
class Agenda {
 public:
  // At the latest then, but not before the outcome of its proposal.
  void look_by(const Subject& subject, Instant at) {
    if (const auto flying = in_flight_.find(subject); flying != in_flight_.end())
      flying->second.look_by = std::min(flying->second.look_by, at);
    else
      due_.set(subject, std::min(at, due_.find(subject).value_or(at)));
  }
  // These two are for a subject that has changed, so that the outcome no longer matters.
  void set(const Subject& subject, Instant at) {
    in_flight_.erase(subject);
    due_.set(subject, at);
  }
  void erase(const Subject& subject) {
    in_flight_.erase(subject);
    due_.erase(subject);
  }

  // Adds the subject to the batch whose events the duty is about to return.
  void await_outcome(const Subject& subject) {
    in_flight_[subject] = {batches_, due_.find(subject).value_or(Instant::max())};
    due_.erase(subject);
    batch_.push_back(subject);
  }
  // For whoever proposes the events. The agenda must stay in its place until the result has been called.
  //
  // The pauses keep an event that is refused, or that has no effect, from filling the log.
  [[nodiscard]] OnOutcome close_batch() {
    return [this, batch = batches_++, subjects = std::exchange(batch_, {})](bool applied, Instant now) {
      if (applied) refusals_.reset();
      const auto again = now + (applied ? Duration(250ms) : refusals_.next());
      for (const auto& subject : subjects)
        if (const auto flying = in_flight_.find(subject);
            flying != in_flight_.end() && flying->second.batch == batch)
          set(subject, std::min<Instant>(flying->second.look_by, again));
    };
  }

  bool in_flight(const Subject& subject) const { return in_flight_.contains(subject); }
  bool contains(const Subject& subject) const { return in_flight(subject) || due_.find(subject); }
  std::vector<Subject> take_due(Instant now) { return due_.take_due(now); }
  std::optional<Instant> next() const { return due_.next(); }

 private:
  struct InFlight {
    std::uint64_t batch = 0;
    Instant look_by;
  };

  Deadlines<Subject> due_;
  std::map<Subject, InFlight> in_flight_;
  std::vector<Subject> batch_;
  std::uint64_t batches_ = 0;
  Backoff refusals_{1s, 5s};
};

// The subject of a duty that has only one.
enum class Whole { all };

}  // namespace core::leader

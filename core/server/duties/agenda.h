// SPDX-License-Identifier: MPL-2.0
// When a duty looks at each of its subjects. A subject has at most one proposal in flight, and is looked at
// again when the outcome of that is known.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/model/log/event.h"

namespace core::server {

struct Proposal {
  model::RecordKey subject;
  model::Event event;
};

class Agenda {
 public:
  // At the latest then.
  void look_by(const model::RecordKey& subject, Instant at) {
    if (const auto flying = in_flight_.find(subject); flying != in_flight_.end())
      flying->second = std::min(flying->second, at);
    else
      due_.set(subject, std::min(at, due_.find(subject).value_or(at)));
  }

  Proposal propose(const model::RecordKey& subject, model::Event event) {
    const bool first = in_flight_.emplace(subject, Instant::max()).second;
    ASSERT(first);
    due_.erase(subject);
    return {subject, std::move(event)};
  }

  // The pause keeps an event that is refused, or that has no effect, from filling the log. A change of the
  // subject ends it.
  void on_outcome(const model::RecordKey& subject, bool applied, Instant now) {
    if (const auto flying = in_flight_.extract(subject))
      look_by(subject, std::min<Instant>(flying.mapped(), now + (applied ? 250ms : 1000ms)));
  }

  bool in_flight(const model::RecordKey& subject) const { return in_flight_.contains(subject); }
  std::vector<model::RecordKey> take_due(Instant now) { return due_.take_due(now); }
  std::optional<Instant> next() const { return due_.next(); }

 private:
  Deadlines<model::RecordKey> due_;
  std::map<model::RecordKey, Instant> in_flight_;  // with the look that was asked for meanwhile
};

}  // namespace core::server

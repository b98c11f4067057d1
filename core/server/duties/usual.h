// SPDX-License-Identifier: MPL-2.0
// Makes the rows of duties, for the kernel and for the features.
#pragma once

#include <iterator>
#include <vector>

#include "core/server/feature_table.h"
#include "core/server/state.h"

namespace core::server {

// Related changes are judged together.
inline constexpr Duration kChangesGathered = 500ms;

using Events = std::vector<model::Event>;

template <class Event>
Events as_events(std::vector<Event> events) {
  return {std::make_move_iterator(events.begin()), std::make_move_iterator(events.end())};
}
template <class Event>
Events as_events(std::optional<Event> event) {
  Events out;
  if (event) out.emplace_back(std::move(*event));
  return out;
}
inline Events as_events(model::RecordsChanged event) {
  return event.records.empty() && event.removed.empty() ? Events()
                                                        : as_events(std::optional(std::move(event)));
}

template <class SomeDuty, class Proposed>
void propose_for(State& s, SomeDuty& duty, Proposed proposed) {
  if (auto events = as_events(std::move(proposed)); !events.empty())
    propose_batch(s, std::move(events), duty.agenda.close_batch());
}

inline void ignore_change(State&, const model::Change&) {}

// The functions of a duty that has the usual signatures.
template <class Place>
struct UsualDuty {
  static void rebuild(State& s) { Place::in(*s.duties).rebuild(*s.view, s.now); }
  static void on_change(State& s, const model::Change& change) {
    Place::in(*s.duties).on_change(change, s.now);
  }
  static std::optional<Instant> next(const State& s) { return Place::in(*s.duties).next_deadline(); }
  static void advance(State& s, Output&) {
    auto& duty = Place::in(*s.duties);
    if constexpr (requires(Setting & context) { duty.advance(context, s.now); }) {
      auto context = setting(s);
      propose_for(s, duty, duty.advance(context, s.now));
    } else {
      propose_for(s, duty, duty.advance(*s.view, s.now));
    }
  }
  static constexpr Duty with(decltype(Duty::advance) own) { return {rebuild, on_change, own, next}; }
  static constexpr Duty duty() { return with(advance); }
};

template <auto kMember>
struct MemberOfDuties {
  static auto& in(auto& duties) { return duties.*kMember; }
};
template <class T>
struct AmongFeatures {
  static auto& in(auto& duties) { return duties.features.template get<T>(); }
};
template <auto kMember>
using Usual = UsualDuty<MemberOfDuties<kMember>>;
template <class T>
using FeatureDuty = UsualDuty<AmongFeatures<T>>;

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the store: how its events apply. See core/base/feature.h.
#pragma once

#include <any>
#include <span>
#include <string_view>

#include <string>
#include "store/state/apply/apply.h"

namespace store::state {

struct ApplyRow {
  std::uint16_t type;
  Status (*apply)(std::any& event, Draft&, Applied&);  // may move from the event
};

// An SQL view that exists from kLevel6 on.
struct View {
  std::string_view name;
  std::string (*select)();
};

struct Feature {
  std::string_view name;
  std::span<const ApplyRow> events = {};
  // A job has got a new version.
  void (*on_job_version)(const model::Job&, Draft&) = nullptr;
  // Called before a drain is stored. An error refuses the event, and must leave the draft unchanged.
  Status (*on_drain)(const model::NodeDrainChanged&, Draft&) = nullptr;
  std::span<const View> views = {};
};

// Defined in store/features/list.cpp.
std::span<const Feature* const> features();

// The feature declares apply() for the event, as apply.h does for the kernel's. It is found by its Draft.
template <class Event>
constexpr ApplyRow apply_row() {
  return {Event::kType, [](std::any& event, Draft& draft, Applied& applied) {
            return apply(std::move(std::any_cast<Event&>(event)), draft, applied);
          }};
}

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/last_drain.h"

namespace core::model {
namespace {

constexpr std::string_view kSubsystem = "Drain";
constexpr std::string_view kBegun = "Node drain strategy set";
constexpr std::string_view kComplete = "Node drain complete";
constexpr std::string_view kCalledOff = "Node drain disabled";
constexpr std::string_view kEligibilitySet = "Node marked as ";

}  // namespace

std::optional<LastDrain> last_drain(const NodeEvents& events) {
  std::optional<LastDrain> last;
  for (const auto& event : events) {
    if (event->subsystem != kSubsystem) continue;
    const bool under_way = last && last->status == DrainStatus::draining;
    // Disabling a drain that is complete does not make it a canceled one.
    if (event->message == kCalledOff && !under_way) continue;
    if (!last || event->message == kBegun)
      last = LastDrain{.started_at = event->timestamp, .updated_at = {}, .accessor_id = {}, .meta = {}};
    if (!event->details.empty()) last->meta = event->details;
    last->updated_at = event->timestamp;
    if (event->message == kComplete) last->status = DrainStatus::complete;
    if (event->message == kCalledOff) last->status = DrainStatus::canceled;
  }
  return last;
}

bool is_in_drain_mode(const NodeEvents& events) {
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    const auto& message = (*event)->message;
    if (message == kCalledOff || message.starts_with(kEligibilitySet)) return false;
    if ((*event)->subsystem == kSubsystem && (*event)->details.contains(kDrainMode)) return true;
    if (message == kBegun) return false;
  }
  return false;
}

std::size_t least_missed(const NodeEvents& events) {
  std::size_t begun = 0;
  for (std::size_t i = 0; i < events.size(); ++i)
    if (events[i]->message == kBegun) begun = i;
  for (std::size_t i = 0; i < events.size(); ++i)
    if (i < begun || events[i]->subsystem != kSubsystem) return i;
  return 0;
}

}  // namespace core::model

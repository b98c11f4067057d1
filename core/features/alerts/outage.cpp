// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/outage.h"

#include "core/base/digests/digest.h"
#include "core/base/id.h"
#include "core/base/rng.h"

namespace core::health {

Alert alert_of(const Outage& outage) {
  const auto in_seconds = [](Timestamp time) {
    return WallTime{} + std::chrono::floor<std::chrono::seconds>(time.at - WallTime{});
  };
  const auto since = in_seconds(outage.since), until = in_seconds(outage.until);
  return {.id = outage.id,
          .kind = AlertKind::server,
          .name = "cluster",
          .summary = "an outage of the cluster lasted " + format_duration(until - since),
          .text = "From " + format_rfc3339(since) + " to " + format_rfc3339(until) +
                  " a majority of the servers was down or cut off, and no task was scheduled or replaced.",
          .since = outage.since,
          .until = outage.until,
          .problem = "server/cluster/outage",
          .cause = CauseKind::no_leader,
          .remedy = "See what has not recovered: nomad why"};
}

// Alertmanager tells nobody of an alert that has ended before it arrived. So it gets an open one, which it
// ends by itself.
Message message_of(const Outage& outage, const server::alert::Rule& rule) {
  const bool resolved = rule.format != AlertFormat::alertmanager;
  auto alert = alert_of(outage);
  if (!resolved) alert.until = {};
  Rng rng(checksum(outage.id + rule.sender.rule));
  return {make_uuid(rng), resolved, {std::move(alert)}, {}, rule.pages};
}

}  // namespace core::health

// SPDX-License-Identifier: MPL-2.0
// The verdict on a job. core/health decides it; the leader stores it as a record, for SQL, the event stream,
// metrics and alerts.
#pragma once

#include "core/model/job/job.h"
#include "core/model/record.h"

namespace core::model {

class StateView;

enum class Health : std::uint8_t {
  healthy,
  deploying,  // on its way, and nothing is known to be wrong
  complete,
  stopped,
  blocked,  // cannot be placed, or cannot start
  degraded,
  down,
  crash_loop,
  last_run_failed
};
constexpr std::array<std::string_view, 9> words(Health) {
  return {"healthy",  "deploying", "complete",   "stopped",        "blocked",
          "degraded", "down",      "crash loop", "last run failed"};
}
constexpr bool needs_attention(Health health) { return health >= Health::blocked; }

struct JobHealth {
  std::string ns;
  JobId job_id;
  std::string parent_id;
  Index job_modify_index;
  Health health = Health::healthy;
  std::string reason;
  Timestamp since;
  std::int64_t ready = 0, wanted = 0;  // instances
  std::int64_t failing_checks = 0;
  bool node_lost = false;  // the job lacks instances because a node was lost
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &JobHealth::ns);
    visit("JobID", &JobHealth::job_id);
    visit("ParentID", &JobHealth::parent_id);
    visit("JobModifyIndex", &JobHealth::job_modify_index);
    visit("Health", &JobHealth::health);
    visit("Reason", &JobHealth::reason);
    visit("Since", &JobHealth::since);
    visit("Ready", &JobHealth::ready);
    visit("Wanted", &JobHealth::wanted);
    visit("FailingChecks", &JobHealth::failing_checks);
    visit("NodeLost", &JobHealth::node_lost);
  }
  friend bool operator==(const JobHealth&, const JobHealth&) = default;
};

RecordKey health_key(const JobKey& job);
Record health_record(const JobHealth& health);
// Null if none is stored. Lives as long as the view.
const JobHealth* stored_health(const StateView& view, const JobKey& job);
// "degraded (2 of 3)"
std::string health_text(const JobHealth& health);

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// How the cluster schedules all jobs: settings that operators change while it runs. They are stored as one
// record.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/model/job/keywords.h"
#include "core/model/record.h"
#include "core/model/view.h"

namespace core::model {

// Which types of jobs may stop allocations of less important jobs if there is no room for theirs.
struct PreemptionConfig {
  bool system = false, sysbatch = false, batch = false, service = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SystemSchedulerEnabled", &PreemptionConfig::system);
    visit("SysBatchSchedulerEnabled", &PreemptionConfig::sysbatch);
    visit("BatchSchedulerEnabled", &PreemptionConfig::batch);
    visit("ServiceSchedulerEnabled", &PreemptionConfig::service);
  }
  bool allows(const Keyword<JobType>& job_type) const;
};

struct SchedulerConfig {
  std::string algorithm;  // "binpack" or "spread"
  PreemptionConfig preemption;
  bool memory_oversubscription = false;  // tasks may use their memory_max
  bool reject_job_registration = false;  // except with a management token
  bool pause_eval_broker = false;        // nothing is scheduled
  std::uint64_t node_limit = 0;          // always 0: all nodes are considered
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SchedulerAlgorithm", &SchedulerConfig::algorithm);
    visit("PreemptionConfig", &SchedulerConfig::preemption);
    visit("MemoryOversubscriptionEnabled", &SchedulerConfig::memory_oversubscription);
    visit("RejectJobRegistration", &SchedulerConfig::reject_job_registration);
    visit("PauseEvalBroker", &SchedulerConfig::pause_eval_broker);
    visit("NodeLimitForFeasibilityChecks", &SchedulerConfig::node_limit);
  }
};

inline const RecordKey kSchedulerRecord{RecordKind::scheduler_config, "scheduler"};

// The default settings.
SchedulerConfig default_scheduler_config();
// Errc::invalid, with Nomad's text where it has one. An empty algorithm becomes "binpack".
Result<SchedulerConfig> checked(SchedulerConfig config);
Record to_record(const SchedulerConfig& config);
// The stored settings; `unset` if there are none, which only happens in a cluster of an earlier release.
SchedulerConfig scheduler_config(const StateView& view, const SchedulerConfig& unset);

}  // namespace core::model

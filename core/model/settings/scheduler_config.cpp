// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/scheduler_config.h"

#include <utility>

#include "core/model/stored_record.h"

namespace core::model {

bool PreemptionConfig::allows(const Keyword<JobType>& job_type) const {
  if (job_type == JobType::system) return system;
  if (job_type == JobType::sysbatch) return sysbatch;
  return job_type == JobType::batch ? batch : service;
}

SchedulerConfig default_scheduler_config() {
  SchedulerConfig out;
  out.algorithm = "binpack";
  out.preemption.system = true;
  out.memory_oversubscription = true;
  return out;
}

Result<SchedulerConfig> checked(SchedulerConfig config) {
  if (config.algorithm.empty()) config.algorithm = "binpack";
  if (config.algorithm != "binpack" && config.algorithm != "spread")
    return invalid("invalid scheduler algorithm: " + config.algorithm);
  if (config.node_limit != 0)
    return invalid("NodeLimitForFeasibilityChecks must be 0: all nodes are considered for every placement");
  return config;
}

Record to_record(const SchedulerConfig& config) {
  return {.kind = kSchedulerRecord.kind,
          .name = kSchedulerRecord.name,
          .doc = {to_json(config)},
          .create_index = {},
          .modify_index = {}};
}

SchedulerConfig scheduler_config(const StateView& view, const SchedulerConfig& unset) {
  const auto stored = view.record(kSchedulerRecord);
  if (!stored) return unset;
  if (auto decoded = decode_record<SchedulerConfig>(*stored); decoded.ok()) return std::move(*decoded);
  // The record may have forbidden this. A management token can still submit jobs, and set it anew.
  auto restricted = unset;
  restricted.reject_job_registration = true;
  return restricted;
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/job_health.h"

#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {

RecordKey health_key(const JobKey& job) { return {RecordKind::job_health, job.ns + "/" + job.id.text}; }

Record health_record(const JobHealth& health) {
  return {.kind = RecordKind::job_health,
          .name = health_key({health.ns, health.job_id}).name,
          .doc = {to_json(health)},
          .create_index = {},
          .modify_index = {}};
}

const JobHealth* stored_health(const StateView& view, const JobKey& job) {
  const auto record = view.record(health_key(job));
  return record ? contents_of<JobHealth>(*record) : nullptr;
}

std::string health_text(const JobHealth& health) {
  std::string out(to_word(health.health));
  if (health.wanted == 0 || (health.ready == health.wanted && health.health != Health::degraded)) return out;
  return out + " (" + std::to_string(health.ready) + " of " + std::to_string(health.wanted) + ")";
}

}  // namespace core::model

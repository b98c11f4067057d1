// SPDX-License-Identifier: MPL-2.0
// The health of jobs: core/health/verdict.h.
#include "agent/http/routes.h"
#include "agent/http/streams.h"

namespace agent::http {

void job_health(const Call& call) {
  call.read(cs::GetJobHealth{call.id(), call.api().streams.loop.wall()}, "job not found");
}

core::Status jobs_health(const Call& call) {
  TRY(const bool children, bool_parameter(call.request(), "include_children", false));
  call.read(cs::ListJobHealth{children, call.api().streams.loop.wall()}, "");
  return core::ok_status();
}

}  // namespace agent::http

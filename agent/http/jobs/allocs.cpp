// SPDX-License-Identifier: MPL-2.0
#include "agent/http/routes.h"
#include "agent/http/streaming/long_list.h"

namespace agent::http {

void list_allocations(const Call& call) {
  auto query = call.query(core::server::Ask::allocs, "");
  query.ok() ? read_long_list(call, std::move(*query)) : call.fail(query.error());
}

void stop_allocation(const Call& call) {
  const auto hurry = bool_parameter(call.request(), "no_shutdown_delay", false);
  if (!hurry.ok()) return call.fail(hurry.error());
  const auto reschedule = bool_parameter(call.request(), "reschedule", false);
  if (!reschedule.ok()) return call.fail(reschedule.error());
  call.write(
      core::server::StopAlloc{
          .alloc = core::AllocId{call.id()}, .no_shutdown_delay = *hurry, .reschedule = *reschedule},
      [](const core::server::Answer& answer) {
        return "{\"EvalID\":\"" + answer.eval_id.text + "\",\"Index\":" + std::to_string(answer.index.value) +
               "}";
      });
}

}  // namespace agent::http

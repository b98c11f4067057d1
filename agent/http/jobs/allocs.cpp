// SPDX-License-Identifier: MPL-2.0
#include "agent/http/routes.h"
#include "agent/http/streaming/long_list.h"

namespace agent::http {

void list_allocations(const Call& call) {
  auto query = call.query(cs::ListAllocs{});
  query.ok() ? read_long_list(call, std::move(*query)) : call.fail(query.error());
}

core::Status stop_allocation(const Call& call) {
  TRY(const auto hurry, bool_parameter(call.request(), "no_shutdown_delay", false));
  TRY(const auto reschedule, bool_parameter(call.request(), "reschedule", false));
  call.write(
      core::server::StopAlloc{
          .alloc = core::AllocId{call.id()}, .no_shutdown_delay = hurry, .reschedule = reschedule},
      [](const core::server::Answer& answer) {
        return "{\"EvalID\":\"" + answer.eval_id.text + "\",\"Index\":" + std::to_string(answer.index.value) +
               "}";
      });
  return core::ok_status();
}

}  // namespace agent::http

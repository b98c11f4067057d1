// SPDX-License-Identifier: MPL-2.0
// /v1/operator/scheduler/configuration.
#include "core/model/settings/scheduler_config.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"

namespace agent::http {
namespace {

std::string with_meta(const core::server::QueryAnswer& answer) {
  return R"({"SchedulerConfig":)" + *answer.json + R"(,"Index":)" + core::to_string(answer.index) +
         R"(,"LastContact":)" + std::to_string(answer.last_contact.count()) + R"(,"KnownLeader":)" +
         (answer.known_leader ? "true" : "false") + "}";
}

std::string update_answer(bool updated, core::Index index) {
  return std::string(R"({"Updated":)") + (updated ? "true" : "false") + R"(,"Index":)" +
         core::to_string(index) + "}";
}

}  // namespace

core::Status get_scheduler_config(const Call& call) {
  TRY(auto query,
      call.query(cs::GetRecord{core::model::kSchedulerRecord.kind, core::model::kSchedulerRecord.name}));
  call.read(std::move(query), "", with_meta);
  return core::ok_status();
}

core::Status set_scheduler_config(const Call& call) {
  TRY(auto config, body_as<core::model::SchedulerConfig>(call, {"CreateIndex", "ModifyIndex"}));
  TRY(const auto index, cas_parameter(call.request()));
  core::server::ChangeRecords command;
  command.change.records = {core::model::to_record(config)};
  if (index) command.change.only_if = {{core::model::kSchedulerRecord, *index}};
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& answer) {
    if (!answer.ok() && answer.error().code == core::Errc::conflict) return call.ok(update_answer(false, {}));
    if (!answer.ok()) return call.fail(answer.error());
    call.ok(update_answer(true, answer->index), answer->index);
  });
  return core::ok_status();
}

}  // namespace agent::http

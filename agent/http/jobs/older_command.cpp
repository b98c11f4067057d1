// SPDX-License-Identifier: MPL-2.0
#include "agent/http/jobs/older_command.h"

#include "core/base/text/integer.h"
#include "core/model/log/stripped_job.h"

namespace agent::http {
namespace {

// Up to release 0.4 our command does not name itself. Hardly any other client leaves out User-Agent.
bool is_unnamed_command(const Call& call) {
  const auto& request = call.request();
  return !request.headers.find("User-Agent") && request.headers.find("Accept") == "application/json" &&
         request.path == "/v1/jobs" && request.body.find(R"("VaultNamespace":""})") != std::string::npos;
}

}  // namespace

void unless_stripped(const Call& call, const core::server::RegisterJob& command, std::function<void()> then) {
  core::model::JobSender sender{.enforces_index = command.enforce_index};
  if (const auto announced = call.request().headers.find(core::model::kLevelHeader)) {
    const auto level = core::parse_integer<std::uint64_t>(*announced);
    if (!level) return call.fail(400, std::string(core::model::kLevelHeader) + " must be a whole number");
    sender.level = core::FeatureLevel{*level};
  }
  if (sender.level ? *sender.level >= core::kOwnLevel : !is_unnamed_command(call)) return then();
  call.gateway().query({.request = cs::GetJob{command.job.id.text}, .ns = command.job.ns},
                       [call, sender, sent = command.job,
                        then = std::move(then)](const core::Result<cs::QueryAnswer>& answer) {
                         if (!answer.ok()) return call.fail(answer.error());
                         if (!answer->json) return then();
                         const auto stored = core::from_json<core::model::Job>(
                             *answer->json, {.bytes = answer->json->size()});
                         if (!stored.ok()) return call.fail(stored.error());
                         const auto whole = core::model::check_not_stripped(*stored, sent, sender);
                         whole.ok() ? then() : call.fail(whole.error());
                       });
}

}  // namespace agent::http

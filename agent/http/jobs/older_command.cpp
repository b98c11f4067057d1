// SPDX-License-Identifier: MPL-2.0
#include "agent/http/jobs/older_command.h"

#include "agent/http/access/command_level.h"
#include "core/model/log/stripped_job.h"

namespace agent::http {

void unless_stripped(const Call& call, const core::server::RegisterJob& command, std::function<void()> then) {
  const auto level = command_level(call.request());
  if (!level.ok()) return call.fail(level.error());
  if (!*level || **level >= core::kOwnLevel) return then();
  const core::model::JobSender sender{.level = *level};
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

// SPDX-License-Identifier: MPL-2.0
// Shared by the handlers of jobs. Private to agent/http.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "agent/http/api.h"
#include "core/base/fields.h"

namespace agent::http {

// The job of that id in the request's namespace.
core::model::JobKey key_of(const Call& call, std::string id);
// The answer to all writes that may create an evaluation.
std::string eval_answer(const core::server::Answer& answer);
std::string eval_answer_with(const core::server::Answer& answer, std::vector<std::string> warnings);
// Registers a version of a job: the only way from a route to that write, beside registration.h. The asker
// needs the rights to the job's volumes and plugins, unless the command only scales the version that is in
// force.
void submit_job(const Call& call, core::server::RegisterJob command, std::vector<std::string> warnings = {});

// Reads an object and calls `then` with it. If there is none, answers the call itself.
template <class T, class Then>
void read_then(const Call& call, cs::QueryRequest request, std::string missing, Then then) {
  auto query = call.query(std::move(request));
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(std::move(*query), [call, missing = std::move(missing), then = std::move(then)](
                                              const core::Result<core::server::QueryAnswer>& answer) {
    if (!answer.ok()) return call.fail(answer.error());
    if (!answer->json) return call.fail(404, missing);
    auto read = core::from_json<T>(*answer->json, {.bytes = answer->json->size()});
    if (!read.ok()) return call.fail(read.error());
    then(std::move(*read), *answer);
  });
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
// Jobs that start other jobs: launches periodic jobs on request, and dispatches parameterized ones.
#include "agent/http/jobs/job_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/text/base64.h"

namespace agent::http {
namespace {

using core::server::Answer;

struct DispatchBody {
  std::string job;
  std::optional<std::string> payload;
  std::map<std::string, std::string> meta;
  std::string prefix_template;
  std::int64_t priority = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &DispatchBody::job);
    visit("Payload", &DispatchBody::payload);
    visit("Meta", &DispatchBody::meta);
    visit("IdPrefixTemplate", &DispatchBody::prefix_template);
    visit("Priority", &DispatchBody::priority);
  }
};

std::string dispatch_answer(const Answer& answer) {
  core::json::Writer w;
  w.begin_object();
  w.key("DispatchedJobID");
  w.string(answer.job_id.text);
  w.key("EvalID");
  w.string(answer.eval_id.text);
  w.key("EvalCreateIndex");
  w.uint64(answer.eval_create_index.value);
  w.key("JobCreateIndex");
  w.uint64(answer.job_modify_index.value);
  w.key("Index");
  w.uint64(answer.index.value);
  w.end_object();
  return w.take();
}

void dispatch(const Call& call, core::model::Dispatch wanted, std::string id_prefix = {}) {
  wanted.token = call.request().query.get("idempotency_token").value_or("");
  call.write(core::server::DispatchJob{.job = key_of(call, call.id()),
                                       .dispatch = std::move(wanted),
                                       .by_management = call.asker().manages(),
                                       .id_prefix = std::move(id_prefix)},
             dispatch_answer);
}

}  // namespace

core::Status dispatch_job(const Call& call) {
  TRY(auto body, body_as<DispatchBody>(call));
  if (!body.job.empty() && body.job != call.id())
    return core::invalid(
        "Job ID does not match: the job ID in the request body differs from the one in the URL");
  dispatch(call,
           {.id = {},
            .payload = std::move(body.payload),
            .meta = std::move(body.meta),
            .token = {},
            .priority = body.priority},
           std::move(body.prefix_template));
  return core::ok_status();
}

void dispatch_payload(const Call& call) {
  dispatch(
      call,
      {.id = {}, .payload = core::to_base64(call.request().body), .meta = {}, .token = {}, .priority = 0});
}

void force_periodic(const Call& call) {
  call.write(core::server::ForcePeriodic{key_of(call, call.id())}, eval_answer);
}

}  // namespace agent::http

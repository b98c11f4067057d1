// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/requests.h"

#include "cli/common/attachments.h"
#include "cli/features/compose/project/uploads.h"
#include "core/base/limits.h"

namespace cli::project {
namespace {

constexpr core::Duration kSilentRequest = std::chrono::seconds(5);

struct ProjectVariable {
  VariableItems items;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Items", &ProjectVariable::items);
  }
};

Variables* collected_variables = nullptr;  // set during collect_variables()

core::json::Writer request_for(const ReadJob& file) {
  core::json::Writer w;
  w.begin_object();
  w.key("Job");
  w.raw(core::model::job_to_api(file.job));
  write_attachments(w, file.attached);
  return w;
}

}  // namespace

core::Result<Reply> ask_aloud(const Call& call, const std::string& awaited,
                              const std::function<core::Result<Reply>(const Call&)>& send) {
  auto hasty = call;
  hasty.api.use_timeout(kSilentRequest);
  const auto began = std::chrono::steady_clock::now();
  auto reply = send(hasty);
  // A timeout has the same code as a refused connection. Its timer may fire a little early.
  if (reply.ok() || reply.error().code != core::Errc::unavailable ||
      std::chrono::steady_clock::now() - began < kSilentRequest / 2)
    return reply;
  call.err("==> Waiting for " + awaited);
  return send(call);
}

core::Result<Reply> get_aloud(const Call& call, std::string_view failing, const std::string& path,
                              const Api::Parameters& parameters) {
  return ask_aloud(call, "an answer from " + call.api.address(),
                   [&](const Call& one) { return one.get(failing, path, parameters); });
}

core::Result<std::optional<core::model::Job>> registered_job(const Call& call, const std::string& id) {
  const auto reply = get_aloud(call, "Error querying job", "/v1/job/" + path_id(id));
  if (!reply.ok() && reply.error().code == core::Errc::not_found) return std::optional<core::model::Job>();
  if (!reply.ok()) return reply.error();
  TRY(auto job, core::model::job_from_api(reply->body.root()));
  return std::optional(std::move(job));
}

core::Result<Reply> plan_of(const Call& call, const ReadJob& file) {
  auto w = request_for(file);
  w.key("Diff");
  w.boolean(true);
  w.end_object();
  const auto body = w.take();
  return ask_aloud(call, "the plan from " + call.api.address(), [&](const Call& one) {
    return one.put("Error during plan", "/v1/job/" + path_id(file.job.id.text) + "/plan", body);
  });
}

std::string registration_body(const ReadJob& file, core::Index expected) {
  auto w = request_for(file);
  if (!file.submission.source.empty() && file.submission.size() <= core::limits::kSubmissionBytesMax) {
    w.key("Submission");
    core::encode(w, file.submission);
  }
  w.key("EnforceIndex");
  w.boolean(true);
  w.key("JobModifyIndex");
  w.uint64(expected.value);
  w.end_object();
  return w.take();
}

core::Result<Reply> submit(const Call& call, const ReadJob& file, core::Index expected) {
  Uploads uploads(call);
  TRY(uploads.send(file.attached));
  return call.put("Error submitting job", "/v1/jobs", registration_body(file, expected));
}

core::Result<VariableItems> read_variable(const Call& call, std::string_view failing,
                                          const std::string& path) {
  auto stored = read_aloud<ProjectVariable>(call, failing, "/v1/var/" + path);
  if (stored.ok()) return std::move(stored->items);
  if (stored.error().code == core::Errc::not_found || stored.error().code == core::Errc::denied)
    return VariableItems();
  return stored.error();
}

core::Status store_variable(const Call& call, std::string_view failing, const std::string& path,
                            VariableItems items) {
  if (collected_variables != nullptr)
    (*collected_variables)[path] = std::move(items);
  else
    TRY(call.put(failing, "/v1/var/" + path, core::to_json(ProjectVariable{std::move(items)})));
  return core::ok_status();
}

Variables collect_variables(const std::function<void()>& stores) {
  Variables out;
  collected_variables = &out;
  stores();
  collected_variables = nullptr;
  return out;
}

core::Result<std::vector<ProjectVolume>> host_volumes(const Call& call) {
  return read_aloud<std::vector<ProjectVolume>>(call, "Error querying volumes", "/v1/volumes",
                                                {{"type", "host"}});
}

}  // namespace cli::project

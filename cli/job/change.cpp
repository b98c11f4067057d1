// SPDX-License-Identifier: MPL-2.0
// Changes a job without its file: reverts to an earlier version, or changes a count.
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/feature.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

core::Result<int> followed(const Call& call, std::string_view failing, const Reply& reply) {
  TRY(const auto eval, call.evaluation(failing, reply));
  if (!eval.empty() && !call.has("detach")) return call.follow(eval);
  call.out("Job registration successful");
  if (!eval.empty()) call.out("Evaluation ID: " + eval);
  return 0;
}

core::Result<std::vector<core::model::Job>> versions_of(const Call& call, const std::string& id) {
  constexpr auto kFailing = "Error retrieving job versions";
  TRY(const auto reply, call.get(kFailing, "/v1/job/" + path_id(id) + "/versions"));
  return call.shown<std::vector<core::model::Job>>(kFailing, reply.body.root().find("Versions").value);
}

// The user may name a version by its number or by its tag.
core::Result<std::uint64_t> version_named(const Call& call, const std::string& id, const std::string& typed) {
  if (const auto number = core::parse_integer<std::uint64_t>(typed)) return *number;
  TRY(const auto versions, versions_of(call, id));
  for (const auto& job : versions)
    if (job.version_tag && job.version_tag->name == typed) return job.version;
  return core::Error{core::Errc::not_found, "\"" + typed + "\" is neither a version nor a tag of the job"};
}

core::Result<std::uint64_t> last_stable_version(const Call& call, const std::string& id) {
  TRY(const auto versions, versions_of(call, id));
  std::uint64_t newest = 0;
  for (const auto& job : versions) newest = std::max(newest, job.version);
  std::optional<std::uint64_t> found;
  for (const auto& job : versions)
    if (job.stable && !job.stop && job.version != newest) found = std::max(found.value_or(0), job.version);
  if (found) return *found;
  return core::Error{core::Errc::not_found, "The job has no earlier version that is stable"};
}

core::Result<RestoreData> data_of(const Call& call, const std::string& id, std::uint64_t version) {
  if (!call.has("with-data")) return RestoreData(core::ok_status);
  for (const auto prepare : feature_hooks(&Feature::prepare_data)) return prepare(call, id, version);
  return call.misused("this program keeps no data of jobs");
}

// The old version is registered first. Otherwise the new one would start on the old data, and migrate it
// again.
core::Result<int> revert_job(Call& call) {
  if (call.words.size() < 2 && !call.has("now"))
    return call.misused("Name a version, or give -now for the last stable one");
  TRY(const auto id, call.resolve("Error retrieving job versions", kJobs));
  TRY(const auto version,
      call.words.size() < 2 ? last_stable_version(call, id) : version_named(call, id, call.word(1)));
  TRY(const auto restore_data, data_of(call, id, version));
  if (!restore_data) return 1;
  TRY(const auto reply, call.put("Error reverting job", "/v1/job/" + path_id(id) + "/revert",
                                 "{\"JobID\":" + core::to_json(id) + ",\"JobVersion\":" +
                                     std::to_string(version) + (call.has("now") ? ",\"Now\":true}" : "}")));
  TRY(restore_data());
  return followed(call, "Error reverting job", reply);
}

// The group may be omitted if the job has only one.
core::Result<std::string> group_of(const Call& call, const std::string& id) {
  if (call.words.size() > 2) return call.word(1);
  TRY(const auto job, call.read<core::model::Job>("Error querying job", "/v1/job/" + path_id(id)));
  if (job.groups.size() == 1) return job.groups.front().name;
  return call.misused("the job has " + std::to_string(job.groups.size()) +
                      " groups: name the group to scale");
}

core::Result<int> scale_job(Call& call) {
  constexpr auto kFailing = "Error submitting scaling request";
  const auto wanted = call.words.back();
  const auto count = core::parse_integer<std::int64_t>(wanted);
  if (!count) return call.misused("\"" + wanted + "\" is not a valid count of allocations");
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(const auto group, group_of(call, id));
  core::json::Writer w;
  w.begin_object();
  w.key("Count");
  w.int64(*count);
  if (call.has("check-index")) {
    const auto index = core::parse_integer<std::uint64_t>(call.text("check-index"));
    if (!index) return call.misused("-check-index must be a whole number");
    w.key("JobModifyIndex");
    w.uint64(*index);
  }
  w.key("Target");
  core::encode(w, std::map<std::string, std::string>{{"Group", group}});
  w.end_object();
  TRY(const auto reply, call.put(kFailing, "/v1/job/" + path_id(id) + "/scale", w.take()));
  return followed(call, kFailing, reply);
}

// Registers the job again as it is, but not stopped.
core::Result<int> start_job(Call& call) {
  constexpr auto kFailing = "Error starting job";
  TRY(const auto id, call.resolve("Error querying job", kJobs));
  TRY(const auto reply, call.get("Error querying job", "/v1/job/" + path_id(id)));
  core::model::Job job;
  if (const auto read = core::decode(reply.body.root(), job); !read.ok())
    return core::within(kFailing, read.error());
  if (!job.stop) return core::Error{core::Errc::invalid, "Job \"" + id + "\" has not been stopped"};
  job.stop = false;
  // Stopping made a version of its own. The one before it has the text of the job.
  const auto written = call.api.get("/v1/job/" + path_id(id) + "/submission",
                                    {{"version", std::to_string(job.version > 0 ? job.version - 1 : 0)}});
  TRY(const auto registered,
      call.put(kFailing, "/v1/jobs",
               "{\"Job\":" + core::model::job_to_api(job) +
                   ",\"EnforceIndex\":true,\"JobModifyIndex\":" + core::to_string(job.job_modify_index) +
                   (written.ok() ? ",\"Submission\":" + written->body.root().text() : "") + "}"));
  return followed(call, kFailing, registered);
}

}  // namespace

Commands job_change_commands() {
  const auto detach = flag("detach", "Print the evaluation's id and return.");
  return {
      {{"job revert",
        "Goes back to an earlier version of a job",
        {"job", "[version or tag]"},
        {flag("now",
              "Revert without canaries. The version must be stable. Default: the last stable version."),
         flag("with-data", "Also take its volumes back to their snapshots from before the next version."),
         flag("yes", "With -with-data: do not ask."), detach, kVerbose,
         unused("consul-token", "secret", "the agent's own token is used"),
         unused("vault-token", "secret", "the agent's own token is used")},
        "Reverts a job: registers an earlier version as the newest version, and follows the evaluation. "
        "'nomad job "
        "history' lists the "
        "versions that are kept."},
       revert_job},
      {{"job scale",
        "Changes the count of a group",
        {"job", "[group]", "count"},
        {option("check-index", "n", "Scale only if this is the job's modify index. 0 skips the check."),
         detach, kVerbose},
        "Changes the count of one group of a job and follows the evaluation. The group may be left out where "
        "there "
        "is only one."},
       scale_job},
      {{"job start",
        "Starts a stopped job again",
        {"job"},
        {detach, kVerbose},
        "Starts a stopped job with its last specification, and follows the evaluation.",
        {},
        {"start"}},
       start_job}};
}

}  // namespace cli

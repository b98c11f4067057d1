// SPDX-License-Identifier: MPL-2.0
// Deployments, given by their own id or by a job.
#include <algorithm>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/deployment_text.h"
#include "cli/common/web_page.h"

namespace cli {
namespace {

using core::model::Deployment;

constexpr auto kReading = "Error retrieving deployment";

std::string deployments_text(const Call& call, const std::vector<Deployment>& deployments) {
  if (deployments.empty()) return "No deployments found";
  std::vector<Row> rows{{"ID", "Job ID", "Job Version", "Status", "Description"}};
  for (const auto& d : deployments)
    rows.push_back({call.id(d.id.text), d.job_id.text, std::to_string(d.job_version),
                    std::string(core::to_word(d.status)), d.status_description});
  return call.table(std::move(rows));
}

core::Result<int> show_list(const Call& call, std::string_view failing, const std::string& path,
                            Api::Parameters parameters = {}) {
  TRY(const auto reply, call.page(failing, path, std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(auto deployments, call.shown<std::vector<Deployment>>(failing, reply.body.root()));
  std::stable_sort(deployments.begin(), deployments.end(),
                   [](const Deployment& a, const Deployment& b) { return a.create_index > b.create_index; });
  call.out(deployments_text(call, deployments));
  return 0;
}

core::Result<std::string> deployment_id(const Call& call) {
  auto id = call.resolve(kReading, kDeployments);
  if (id.ok() || id.error().code != core::Errc::not_found) return id;
  return core::Error{core::Errc::not_found, std::string(kReading) + ": Deployment ID " +
                                                core::quoted(call.word(0)) + " matched no deployments"};
}

constexpr auto kListing = "Error retrieving deployments";

core::Result<int> deployment_list(Call& call) {
  return show_list(call, kListing, "/v1/deployments", call.choice());
}

core::Result<int> deployment_status(Call& call) {
  if (call.has("monitor") && call.looks_back()) return call.misused("-monitor cannot be combined with -at");
  if (call.words.empty()) return show_list(call, kListing, "/v1/deployments");
  TRY(const auto id, deployment_id(call));
  TRY(const auto reply, call.get(kReading, "/v1/deployment/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto deployment, call.shown<Deployment>(kReading, reply.body.root()));
  offer_page(call, job_page(deployment.job_id.text, deployment.ns));
  if (call.has("monitor")) return follow_deployment(call.context, call.api, id, call.has("verbose"));
  call.out(deployment_text(call, deployment));
  return 0;
}

struct Changed {
  std::string eval;
  std::optional<std::uint64_t> reverted_to;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalID", &Changed::eval);
    visit("RevertedJobVersion", &Changed::reverted_to);
  }
};

// Sends `action` for a deployment. `members`: further JSON members of the request.
core::Result<Changed> put_deployment(const Call& call, const std::string& id, const std::string& action,
                                     std::string_view failing, const std::string& members = "") {
  TRY(const auto reply, call.put(failing, "/v1/deployment/" + action + "/" + path_id(id),
                                 "{\"DeploymentID\":" + core::to_json(id) + members + "}"));
  return call.shown<Changed>(failing, reply.body.root());
}

core::Result<int> promote(const Call& call, const std::string& id) {
  const auto& groups = call.all("group");
  const auto members = groups.empty() ? std::string(",\"All\":true") : ",\"Groups\":" + core::to_json(groups);
  TRY(const auto changed, put_deployment(call, id, "promote", "Error promoting deployment", members));
  if (!call.has("detach")) return call.follow(changed.eval);
  call.out("Evaluation ID: " + changed.eval);
  return 0;
}

core::Result<int> deployment_promote(Call& call) {
  TRY(const auto id, deployment_id(call));
  return promote(call, id);
}

core::Result<int> deployment_pause(Call& call) {
  TRY(const auto id, deployment_id(call));
  TRY(put_deployment(call, id, "pause", "Error pausing deployment", ",\"Pause\":true"));
  call.out("Deployment " + core::quoted(id) + " paused");
  return 0;
}

// Prints `text`, then follows the evaluation.
core::Result<int> tell_and_follow(const Call& call, const std::string& text, const std::string& eval) {
  call.say(text);
  if (call.has("detach") || eval.empty()) return 0;
  call.out("");
  return call.follow(eval);
}

core::Result<int> deployment_resume(Call& call) {
  TRY(const auto id, deployment_id(call));
  TRY(const auto changed, put_deployment(call, id, "pause", "Error resuming deployment", ",\"Pause\":false"));
  return tell_and_follow(call, "Deployment " + core::quoted(id) + " resumed", changed.eval);
}

core::Result<int> deployment_fail(Call& call) {
  TRY(const auto id, deployment_id(call));
  TRY(const auto changed, put_deployment(call, id, "fail", "Error failing deployment"));
  auto text = "Deployment " + core::quoted(id) + " failed";
  if (changed.reverted_to)
    text += ". Auto-reverted to job version " + std::to_string(*changed.reverted_to) + ".";
  return tell_and_follow(call, text, changed.eval);
}

core::Result<int> deployment_unblock(Call& call) {
  TRY(const auto id, deployment_id(call));
  TRY(const auto changed, put_deployment(call, id, "unblock", "Error unblocking deployment"));
  return tell_and_follow(call, "Deployment " + core::quoted(id) + " unblocked", changed.eval);
}

core::Result<int> job_deployments(Call& call) {
  constexpr auto kFailing = "Error retrieving deployments";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  const auto path = "/v1/job/" + path_id(id);
  if (!call.has("latest"))
    return show_list(call, kFailing, path + "/deployments", {{"all", call.has("all") ? "true" : "false"}});
  TRY(const auto reply, call.get(kFailing, path + "/deployment"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto latest, call.shown<Deployment>(kFailing, reply.body.root()));
  call.out(latest.id.empty() ? "No deployment found" : deployment_text(call, latest));
  return 0;
}

core::Result<int> job_promote(Call& call) {
  constexpr auto kFailing = "Error retrieving deployments";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(const auto latest, call.read<Deployment>(kFailing, "/v1/job/" + path_id(id) + "/deployment"));
  if (latest.id.empty())
    return core::Error{core::Errc::not_found, "Job " + core::quoted(id) + " has no deployment to promote"};
  return promote(call, latest.id.text);
}

}  // namespace

Commands deployment_commands() {
  const auto detach = flag("detach", "Return at once instead of monitoring the result.");
  const auto group = option("group", "name", "Only this group; may be repeated.");
  return {
      {{"deployment list",
        "Lists deployments",
        {},
        {kFilter, kPerPage, kPageToken, kVerbose, kJson, kTemplate},
        "Lists the deployments, newest first."},
       deployment_list},
      {{"deployment status",
        "Shows a deployment",
        {"[deployment]"},
        {flag("monitor", "Follow the deployment until it ends."),
         unused("wait", "duration", "changes are shown at once, without polling"), kVerbose, kUi, kJson,
         kTemplate},
        "Shows the progress of a deployment. Without an argument, lists all deployments."},
       deployment_status},
      {{"deployment promote",
        "Promotes the canaries of a deployment",
        {"deployment"},
        {group, detach, kVerbose},
        "Promotes the canaries of a deployment, and updates the remaining allocations."},
       deployment_promote},
      {{"deployment pause",
        "Pauses a deployment",
        {"deployment"},
        {kVerbose},
        "Pauses a deployment: no more allocations are updated until it is resumed. Lost allocations are "
        "replaced with their current version."},
       deployment_pause},
      {{"deployment resume", "Resumes a paused deployment", {"deployment"}, {detach, kVerbose}},
       deployment_resume},
      {{"deployment fail",
        "Ends a deployment as failed",
        {"deployment"},
        {detach, kVerbose},
        "Marks a deployment as failed. If its job sets auto_revert, the newest stable version is registered "
        "again."},
       deployment_fail},
      {{"deployment unblock",
        "Unblocks a deployment that waits for other regions",
        {"deployment"},
        {detach, kVerbose},
        "Unblocks a multiregion deployment. This release does not support multiregion deployments, so no "
        "deployment is ever blocked."},
       deployment_unblock},
      {{"job deployments",
        "Lists the deployments of a job",
        {"job"},
        {flag("latest", "Show only the newest deployment, in full."),
         flag("all", "Include the deployments of earlier jobs with this ID."), kVerbose, kJson, kTemplate}},
       job_deployments},
      {{"job promote",
        "Promotes the canaries of a job's newest deployment",
        {"job"},
        {group, detach, kVerbose},
        "Promotes the canaries of a job's newest deployment, like 'nomad deployment promote'."},
       job_promote}};
}

}  // namespace cli

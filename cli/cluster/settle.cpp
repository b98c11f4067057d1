// SPDX-License-Identifier: MPL-2.0
// `nomad job settle` and `nomad cluster settle`.
#include <algorithm>
#include <format>

#include "cli/command.h"
#include "cli/common/job_health.h"
#include "cli/common/progress.h"
#include "core/base/text/integer.h"
#include "core/server/queries/open_work.h"

namespace cli {
namespace {

using core::server::Settlement;

constexpr const char* kSettleFails = "Error waiting for the cluster";
constexpr int kStillOpen = 2;

core::Result<core::Duration> settle_timeout(const Call& call) {
  if (!call.has("timeout")) return core::Duration(std::chrono::minutes(10));
  const auto timeout = core::parse_duration(call.text("timeout"));
  if (!timeout.ok() || *timeout < core::Duration::zero())
    return call.misused("-timeout must be a duration, like 10m");
  return *timeout;
}

// The first request only looks, and its error is final. Later ones outlast the restart of an agent.
core::Result<Reply> await_settlement(Call& call, const std::string& path) {
  // Proxies end requests that are silent for a minute.
  constexpr core::Duration kRequestWait = std::chrono::seconds(45);
  constexpr core::Duration kAnswerGrace = std::chrono::seconds(15),
                           kRetryPause = std::chrono::milliseconds(500);
  const auto since = call.has("since") ? call.text("since") : "0";
  if (!core::parse_integer<std::uint64_t>(since)) return call.misused("-since must be an index");
  TRY(const auto timeout, settle_timeout(call));
  const auto began = call.context.now();
  const auto left = [&] { return timeout - (call.context.now() - began); };
  const auto ask = [&](core::Duration wait) {
    call.api.use_timeout(wait + kAnswerGrace);
    return call.get(kSettleFails, path, {{"since", since}, {"wait", core::format_duration(wait)}});
  };
  auto reply = ask({});
  if (!reply.ok()) return reply;
  TRY(const auto first, call.shown<Settlement>(kSettleFails, reply->body.root()));
  if (first.settled || timeout == core::Duration::zero()) return reply;
  TRY(poll_progress(kRetryPause, [&]() -> core::Result<bool> {
    reply = ask(std::clamp(left(), core::Duration::zero(), kRequestWait));
    if (left() <= core::Duration::zero()) return true;
    if (!reply.ok())
      return reply.error().code == core::Errc::not_found || reply.error().code == core::Errc::denied;
    TRY(const auto found, call.shown<Settlement>(kSettleFails, reply->body.root()));
    return found.settled;
  }));
  return reply;
}

// `subject` is for people. Returns the exit code.
core::Result<int> show_settlement(Call& call, const Reply& reply, const std::string& subject) {
  TRY(const auto found, call.shown<Settlement>(kSettleFails, reply.body.root()));
  const int code = found.settled ? 0 : kStillOpen;
  if (call.as_data()) {
    TRY(call.show_data(reply.body.root()));
    return code;
  }
  call.out(std::format("{} has {} at index {}{}", subject, found.settled ? "settled" : "not settled",
                       found.index.value, found.settled ? "." : ":"));
  for (const auto& item : found.open) call.out("  " + item.text);
  if (found.more) call.out(found.open.empty() ? "  work that this token may not read" : "  and more");
  return code;
}

// A job is healthy again after a rollback, and also between two crashes.
void show_failed_deployment(const Call& call, const std::string& job_path) {
  using core::model::Deployment;
  auto all = call.read<std::vector<Deployment>>(kSettleFails, job_path + "/deployments");
  if (!all.ok() || all->empty()) return;
  std::ranges::sort(*all, std::greater{}, &Deployment::create_index);
  const auto& newest = all->front();
  // The entry that fails a deployment also registers the version of its rollback.
  const bool is_rollback = all->size() > 1 && (*all)[1].modify_index >= newest.job_modify_index &&
                           newest.status != core::model::DeploymentStatus::failed;
  if (const auto& one = is_rollback ? (*all)[1] : newest; one.status == core::model::DeploymentStatus::failed)
    call.out(std::format("Deployment of version {}: {}", one.job_version, one.status_description));
}

// A prefix is not enough: that of a job which was just purged would name another job.
core::Result<int> settle_job(Call& call) {
  const auto id = call.word(0), path = "/v1/job/" + path_id(id);
  if (call.api.name_space() == "*") return call.misused("-namespace must be that of the job");
  const auto reply = await_settlement(call, path + "/settle");
  if (!reply.ok() && reply.error().code == core::Errc::not_found)
    return core::Error{core::Errc::not_found,
                       std::format("No job with the ID {} in namespace {}", core::quoted(id),
                                   core::quoted(call.api.name_space()))};
  if (!reply.ok()) return reply.error();
  TRY(const int code, show_settlement(call, *reply, "Job " + core::quoted(id)));
  if (call.as_data()) return code;
  show_failed_deployment(call, path);
  if (const auto health = health_of(call.api, {call.api.name_space(), {id}}))
    call.out("Health: " + health_line(*health, {}));
  return code;
}

core::Result<int> settle_cluster(Call& call) {
  TRY(const auto reply, await_settlement(call, "/v1/settle"));
  return show_settlement(call, reply, "The cluster");
}

}  // namespace

Commands settle_commands() {
  const std::vector flags{
      option("since", "index", "Also wait until the state has reached this index."),
      option("timeout", "duration", "Give up after this time; 0 only looks. Default: 10m."),
      flag("json", "Print the answer as JSON."), kTemplate};
  return {{{"job settle",
            "Waits until nothing is left to do for a job",
            {"job"},
            flags,
            "Waits until the job's allocations are placed, started or stopped, its deployment has ended, and "
            "so have its batch runs and the procedures on its volumes. It takes the whole ID, and no prefix. "
            "A job can settle by failing, so without -json a failed deployment and the job's health are "
            "printed too.\n\nThe exit code is 0 if it has settled, 2 if it has not in time, and 1 for an "
            "error. With 2 the command lists what is still open. Once the agent has answered, the wait "
            "outlasts its restart."},
           settle_job},
          {{"cluster settle",
            "Waits until nothing is left to do in the cluster",
            {},
            flags,
            "Waits as 'nomad job settle' does, for all jobs, and also for drains and all procedures. It "
            "needs the right to read the operator's settings, and has the same exit codes."},
           settle_cluster}};
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
// `nomad job settle` and `nomad cluster settle`.
#include <algorithm>
#include <format>

#include "cli/command.h"
#include "cli/common/job_health.h"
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

// `subject` is for people. Returns the exit code.
core::Result<int> await_settlement(Call& call, const std::string& path, const std::string& subject) {
  // Proxies end requests that are silent for a minute.
  constexpr core::Duration kRequestWait = std::chrono::seconds(45);
  const auto since = call.has("since") ? call.text("since") : "0";
  if (!core::parse_integer<std::uint64_t>(since)) return call.misused("-since must be an index");
  TRY(auto left, settle_timeout(call));
  for (;;) {
    const auto wait = std::min(left, kRequestWait);
    left -= wait;
    TRY(const auto reply,
        call.get(kSettleFails, path, {{"since", since}, {"wait", core::format_duration(wait)}}));
    TRY(const auto found, call.shown<Settlement>(kSettleFails, reply.body.root()));
    if (!found.settled && left > core::Duration::zero()) continue;
    const int code = found.settled ? 0 : kStillOpen;
    if (call.as_data()) {
      TRY(call.show_data(reply.body.root()));
      return code;
    }
    call.out(std::format("{} has {} at index {}{}", subject, found.settled ? "settled" : "not settled",
                         found.index.value, found.settled ? "." : ":"));
    for (const auto& item : found.open) call.out("  " + item.text);
    if (found.more) call.out("  and more");
    return code;
  }
}

// A job that was purged may still have allocations that stop.
core::Result<int> settle_job(Call& call) {
  const auto resolved = call.resolve(kSettleFails, kJobs);
  if (!resolved.ok() && resolved.error().code != core::Errc::not_found) return resolved.error();
  const auto id = resolved.ok() ? *resolved : call.word(0);
  TRY(const int code,
      await_settlement(call, "/v1/job/" + path_id(id) + "/settle", "Job " + core::quoted(id)));
  if (const auto health = call.as_data() ? std::nullopt : health_of(call.api, {call.api.name_space(), {id}}))
    call.out("Health: " + health_line(*health, {}));
  return code;
}

core::Result<int> settle_cluster(Call& call) { return await_settlement(call, "/v1/settle", "The cluster"); }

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
            "so have "
            "its batch runs and the procedures on its volumes. A job can settle by failing, so its health is "
            "printed "
            "too.\n\nThe exit code is 0 if it has settled, 2 if it has not in time, and 1 for an error. With "
            "2 the "
            "command lists what is still open."},
           settle_job},
          {{"cluster settle",
            "Waits until nothing is left to do in the cluster",
            {},
            flags,
            "Waits as 'nomad job settle' does, for all jobs, and also for drains and all procedures. It "
            "needs the "
            "right to read the operator's settings, and has the same exit codes."},
           settle_cluster}};
}

}  // namespace cli

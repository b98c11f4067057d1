// SPDX-License-Identifier: MPL-2.0
// `cluster upgrade` and `cluster reboot`.
#include <algorithm>

#include "cli/cluster/doctor.h"
#include "cli/commands.h"
#include "cli/common/progress.h"
#include "cli/features/maintenance/plan.h"
#include "cli/features/maintenance/program_file.h"
#include "cli/features/maintenance/progress.h"
#include "cli/operator/saved_state.h"
#include "core/features/maintenance/server/orders.h"

namespace cli::maintenance {
namespace {

using core::maintenance::Campaign;
using core::maintenance::Plan;
using core::maintenance::Request;
using core::maintenance::Stage;

constexpr core::Duration kReportTakes = std::chrono::milliseconds(500);

// Such a flag is about a procedure that exists, and leaves nothing for the others to say.
core::Status check_alone(const Call& call, std::string_view flag,
                         std::initializer_list<std::string_view> others) {
  if (call.words.empty() &&
      std::ranges::none_of(others, [&](auto other) { return other != flag && call.has(other); }))
    return core::ok_status();
  return call.misused("-" + std::string(flag) + " takes no files and no other flag");
}

core::Result<Campaign> last_campaign(const Call& call, bool reboots) {
  auto campaign = read_campaign(call);
  if (campaign.ok() ? campaign->request.reboots == reboots : campaign.error().code != core::Errc::not_found)
    return campaign;
  return core::Error{core::Errc::not_found, reboots ? "No reboot is under way" : "No upgrade is under way"};
}

core::Result<int> follow_last(Call& call, bool reboots) {
  TRY(auto campaign, last_campaign(call, reboots));
  const auto goal = campaign.stage == Stage::undoing ? Stage::cancelled : Stage::done;
  TRY(follow_campaign(call, std::move(campaign), goal));
  return 0;
}

core::Result<int> undo_upgrade(Call& call) {
  TRY(const auto campaign, last_campaign(call, false));
  if (!campaign.is_reversible())
    return core::Error{core::Errc::rejected,
                       "No upgrade is under way that can be undone. `nomad cluster upgrade` also takes "
                       "the files of an earlier release, if that has the cluster's feature level."};
  if (campaign.stage != Stage::undoing)
    if (const auto cancelled = call.api.remove("/v1/procedure/" + path_id(campaign.id)); !cancelled.ok())
      return core::within("Error undoing the upgrade", cancelled.error());
  TRY(auto undoing, read_campaign(call));
  TRY(follow_campaign(call, std::move(undoing), Stage::cancelled));
  return 0;
}

core::Status check_health(const Call& call) {
  bool failed = false;
  for (const auto& finding : enroll::examine(call, {.losses = false})) {
    if (finding.verdict != core::server::Verdict::failure) continue;
    call.say("doctor finds a failure: " + plain_word(finding.text));
    failed = true;
  }
  if (!failed || call.has("force")) return core::ok_status();
  return core::Error{core::Errc::rejected, "Nothing was changed. Mend that first, or add -force."};
}

bool is_empty(const Plan& plan) {
  return std::ranges::none_of(plan.machines, [](const auto& one) { return one.left_out.empty(); });
}

// A script runs -if-required right after it has installed packages, and machines report only now and then.
core::Result<Plan> current_plan(const Call& call, const Request& request) {
  TRY(auto plan, read_plan(call, request));
  if (!request.only_required) return plan;
  const auto until = call.context.now() + core::maintenance::idle_pause(plan.machines.size()) + kReportTakes;
  TRY(poll_progress(kReportTakes, [&]() -> core::Result<bool> { return call.context.now() >= until; }));
  return read_plan(call, request);
}

// `before`: what is done once the owner has agreed.
core::Result<int> begin(Call& call, Request request, const std::function<core::Status(const Plan&)>& before) {
  const std::string noun = request.reboots ? "reboot" : "upgrade";
  if (call.has("timeout")) {
    const auto timeout = core::parse_duration(call.text("timeout"));
    if (!timeout.ok() || *timeout <= core::Duration::zero())
      return call.misused("-timeout must be a duration, like 10m");
    request.timeout = *timeout;
  }
  TRY(const auto plan, current_plan(call, request));
  show_plan(call, plan, request.reboots);
  if (request.only_required && is_empty(plan) &&
      std::ranges::any_of(plan.machines, [](const auto& one) { return one.remedy.empty(); }))
    return call.say("There is nothing to reboot."), 0;
  if (!plan.refusal.empty())
    return core::Error{core::Errc::rejected, "The " + noun + " cannot begin: " + plan.refusal};
  TRY(check_health(call));
  if (call.has("plan")) return 0;
  if (!call.has("yes"))
    if (const auto no =
            unless_confirmed(call.context, "Begin the " + noun + "? (-yes confirms this.)", "Cancelled"))
      return *no;
  TRY(before(plan));
  const auto starting = "Error beginning the " + noun;
  TRY(const auto begun, call.put(starting, kMaintenanceRoute, core::to_json(request)));
  TRY(auto campaign, call.shown<Campaign>(starting, begun.body.root()));
  call.say("The servers go on if this command ends. `nomad cluster " + noun +
           " -follow` follows them, and `nomad procedure cancel " + campaign.id.substr(0, 8) +
           (request.reboots ? "` ends the reboot." : "` undoes the upgrade."));
  if (!call.has("detach")) TRY(follow_campaign(call, std::move(campaign), Stage::done));
  return 0;
}

core::Result<int> upgrade_cluster(Call& call) {
  for (const std::string_view flag : {"follow", "undo"}) {
    if (!call.has(flag)) continue;
    TRY(check_alone(call, flag,
                    {"follow", "undo", "plan", "detach", "force", "timeout", "batch", "snapshot"}));
    return flag == "undo" ? undo_upgrade(call) : follow_last(call, false);
  }
  if (call.words.empty()) return call.misused("Name the package or the program of the new release");
  if (call.number("batch", 1) < 1) return call.misused("-batch must be at least 1");
  Request request{.batch = static_cast<std::uint64_t>(call.number("batch", 0))};
  std::vector<LocalFile> files;
  for (const auto& path : call.words) {
    TRY(files.emplace_back(), read_program_file(path));
    request.files.push_back(files.back().file);
  }
  return begin(call, std::move(request), [&](const Plan& plan) -> core::Status {
    if (!plan.resumes || call.has("snapshot")) TRY(save_state(call, call.text("snapshot"), false));
    for (const auto& file : files) {
      call.out("==> Sending " + file.file.name + " to the servers");
      for (const auto& server : plan.servers) TRY(send_program(call, file, server));
    }
    return core::ok_status();
  });
}

core::Result<int> reboot_cluster(Call& call) {
  if (!call.has("follow"))
    return begin(call, {.reboots = true, .only_required = call.has("if-required")},
                 [](const Plan&) { return core::ok_status(); });
  TRY(check_alone(call, "follow", {"plan", "detach", "force", "timeout", "if-required"}));
  return follow_last(call, true);
}

std::vector<Flag> with_campaign_flags(std::vector<Flag> own) {
  own.insert(own.end(),
             {flag("plan", "Show the plan, and change nothing."), flag("yes", "Do not ask before beginning."),
              flag("force", "Begin although `doctor` finds a failure."),
              flag("detach", "Begin, and do not follow the progress."),
              flag("follow", "Only follow the one that is under way.")});
  return own;
}

}  // namespace

Commands maintenance_commands() {
  return {
      {{"cluster upgrade",
        "Upgrades all machines, one after the other",
        {"[file...]"},
        with_campaign_flags(
            {number("batch", "How many clients are upgraded at a time. Default: a tenth of them."),
             option("timeout", "duration",
                    "After this time a machine whose new agent is not healthy returns to the old one. "
                    "Default: 5m."),
             option("snapshot", "file", "Where to save the state first. Default: a new file in this folder."),
             flag("undo", "Return to the old program, while an upgrade is under way or has stopped.")}),
        "Takes the package or the single program of a release, one for each architecture. Shows its plan, "
        "runs the checks of "
        "`doctor`, saves a snapshot, and tries the program on each machine. Then it restarts the agents: the "
        "servers one at "
        "a time with the leader last, and the clients in batches. Tasks keep running. If an agent does not "
        "come back, its "
        "machine returns to the old program, and the upgrade stops.\n\nIt needs a management token. A "
        "machine takes part "
        "after `nomad node allow maintenance` has been run there."},
       upgrade_cluster},
      {{"cluster reboot",
        "Reboots all machines, one after the other",
        {},
        with_campaign_flags(
            {flag("if-required", "Only the machines that have the file /run/reboot-required."),
             option("timeout", "duration",
                    "The reboot stops if a hand-over, a boot or the recovery takes longer. Default: 15m.")}),
        "Before a machine reboots, its leadership, its routed instances and its volumes with a standby go to "
        "other machines. "
        "The next one follows when all is healthy again. The plan names the services that must pause, and "
        "the domains that "
        "point only at one machine.\n\nIt needs a management token. A machine takes part after `nomad node "
        "allow "
        "maintenance` has been run there."},
       reboot_cluster}};
}

}  // namespace cli::maintenance

// SPDX-License-Identifier: MPL-2.0
#include "cli/features/maintenance/progress.h"

#include <format>

#include "cli/common/progress.h"
#include "cli/features/maintenance/plan.h"
#include "core/procedures/procedure.h"

namespace cli::maintenance {
namespace {

using core::maintenance::Campaign;
using core::maintenance::Stage;
using core::maintenance::Step;

constexpr core::Duration kCampaignLooksApart = std::chrono::milliseconds(200),
                         kLookTimeout = std::chrono::seconds(10);
constexpr std::size_t kMachinesNamedMax = 5;

std::string stage_text(const Campaign& campaign) {
  const core::procedures::Procedure procedure{
      .kind = campaign.request.reboots ? core::procedures::Kind::reboot : core::procedures::Kind::upgrade,
      .stage = std::string(core::to_word(campaign.stage))};
  return std::string(procedure.row().text);
}

std::string turn_text(const Campaign& campaign) {
  if (campaign.current.empty() || campaign.stage == Stage::ending) return "";
  std::string names;
  for (std::size_t i = 0; i < campaign.current.size() && i < kMachinesNamedMax; ++i)
    names += (i == 0 ? "" : ", ") + campaign.current[i].name;
  if (campaign.current.size() > kMachinesNamedMax)
    names += std::format(" and {} more", campaign.current.size() - kMachinesNamedMax);
  if (campaign.step == Step::handing_over) return names + ": handing over its work";
  if (campaign.step == Step::restarting)
    return names + (campaign.request.reboots ? ": rebooting" : ": restarting the agent");
  return names + ": back; waiting until all is healthy";
}

bool goes_on(const Campaign& campaign) { return campaign.active() && campaign.stage != Stage::stopped; }

void show_news(const Call& call, const Campaign* before, const Campaign& now) {
  if (!goes_on(now)) return;
  if (before == nullptr || before->stage != now.stage)
    call.out("==> " + stage_text(now) + (now.stage == Stage::servers ? " to release " + now.release : ""));
  if (const auto turn = turn_text(now); !turn.empty() && (before == nullptr || turn != turn_text(*before)))
    call.out("    " + turn);
  if (!now.waiting.empty() && (before == nullptr || before->waiting != now.waiting))
    call.out("      waiting: " + now.waiting);
}

std::string machines_text(std::uint64_t count) {
  return std::format("{} machine{}", count, count == 1 ? "" : "s");
}

core::Status conclude(const Call& call, const Campaign& last, Stage goal) {
  const auto title = "The " + std::string(last.noun());
  if (last.stage == Stage::stopped)
    return core::Error{core::Errc::conflict,
                       title + " has stopped: " + last.error +
                           "\nSome machines have the new program. Once the cause is removed, the same "
                           "command goes on, also with "
                           "other files. `nomad cluster upgrade -undo` returns to the old program."};
  if (last.stage == Stage::failed)
    return core::Error{core::Errc::conflict,
                       title + " has failed: " + last.error +
                           (last.request.reboots
                                ? "\nNo further machine reboots. Once the cause is removed, run the command "
                                  "again; -if-required leaves out the machines that need no reboot any more."
                                : "")};
  if (last.stage != goal)
    return core::Error{core::Errc::conflict, title + (goal == Stage::done ? " was canceled" : " has ended")};
  call.say(goal == Stage::cancelled ? "The upgrade is undone."
           : last.request.reboots   ? "Rebooted " + machines_text(last.completed) + "."
           : last.completed == 0
               ? "All machines that take part had this program already."
               : "Upgraded " + machines_text(last.completed) + " to release " + last.release + ".");
  if (goal == Stage::done) recall_left_out(call, last.request);
  return core::ok_status();
}

}  // namespace

core::Result<Campaign> read_campaign(const Call& call) {
  return call.read<Campaign>("Error querying the upgrade or reboot", kMaintenanceRoute);
}

core::Status follow_campaign(Call& call, Campaign campaign, Stage goal) {
  call.api.use_timeout(kLookTimeout);
  show_news(call, nullptr, campaign);
  auto seen_at = call.context.now();
  TRY(poll_progress(kCampaignLooksApart, [&]() -> core::Result<bool> {
    if (!goes_on(campaign)) return true;
    auto now = read_campaign(call);
    if (!now.ok()) {
      // The agent that was asked may have its turn.
      call.api.choose_server();
      if (call.context.now() - seen_at < campaign.request.timeout + std::chrono::minutes(1)) return false;
      return core::within(
          std::format("This command has lost the servers. `nomad cluster {} -follow` tries again",
                      campaign.noun()),
          now.error());
    }
    if (now->id != campaign.id)
      return core::Error{core::Errc::conflict, "Another upgrade or reboot has begun"};
    seen_at = call.context.now();
    show_news(call, &campaign, *now);
    campaign = std::move(*now);
    return !goes_on(campaign);
  }));
  return conclude(call, campaign, goal);
}

}  // namespace cli::maintenance

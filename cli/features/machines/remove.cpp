// SPDX-License-Identifier: MPL-2.0
// `cluster remove`: shows what a removal would strand, starts it, and follows it. The leader does the work.

#include <algorithm>
#include <format>

#include "cli/call.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "cli/features/machines/context_servers.h"
#include "cli/features/machines/requests.h"
#include "cli/features/volumes/move.h"
#include "core/features/machines/removal/machines.h"
#include "net/http/target.h"

namespace cli::enroll {
namespace {

using core::model::Removal;
using core::model::RemovalStage;
using core::server::RemovalPlan;

constexpr core::Duration kRemovalPollInterval = std::chrono::milliseconds(200);
// How long the command keeps polling while requests fail. It is long enough for an election.
constexpr core::Duration kRemovalUnseenFor = std::chrono::minutes(1);

core::Result<RemovalPlan> ask_for_plan(const Api& api, const std::string& machine) {
  TRY(const auto answer,
      api.raw(net::http::Method::get,
              "/v1/cluster/removal-plan?machine=" + net::http::percent_encode(machine), "", {}));
  if (answer.status == 403)
    return core::Error{core::Errc::denied, "Permission denied: this needs a management token"};
  if (answer.status != 200) return core::Error{core::Errc::rejected, plain_lines(answer.body.text())};
  return core::from_json<RemovalPlan>(answer.body.text(), kAnswerParsing);
}

core::Status check_stranded(const Call& call, const RemovalPlan& plan) {
  // The volumes that are moved come last.
  const auto moved =
      std::ranges::find(plan.stranded, core::server::StrandedKind::move, &core::server::Stranded::kind);
  if (moved == plan.stranded.begin()) return core::ok_status();
  call.say("The removal of " + plain_word(plan.machine.name) + " strands:");
  for (auto one = plan.stranded.begin(); one != moved; ++one) call.say("  - " + plain_word(one->text));
  const auto lost = std::ranges::find_if(plan.stranded, &core::server::Stranded::needs_force);
  if (lost == plan.stranded.end() || plan.under_way || call.has("force")) return core::ok_status();
  return core::Error{
      core::Errc::conflict,
      "data could be lost, as listed above. Move the data, or add -force to remove the machine anyway"};
}

// If the command talks to the server that is being removed, this switches it and the stored contexts to a
// server that stays.
core::Status ask_another(Call& call, const RemovalPlan& plan) {
  const auto leaving = "https://" + plan.address;
  if (plan.other_server.empty() || call.api.address() != leaving) return core::ok_status();
  call.api = call.api.at("https://" + plan.other_server);
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  bool changed = false;
  for (auto& [name, context] : contexts.all)
    if (context.address == leaving) {
      context.address = call.api.address();
      changed = true;
    }
  return changed ? write_contexts(path, contexts) : core::ok_status();
}

core::Status remove_by_leader(Call& call, const RemovalPlan& plan, std::optional<core::Duration> deadline) {
  const auto& id = plan.machine.id();
  TRY(call.api.put("/v1/cluster/removals",
                   std::format(R"({{"Machine":{},"Deadline":{},"Force":{}}})", core::to_json(id),
                               deadline ? std::to_string(deadline->count()) : "null", call.has("force"))));
  auto seen_at = call.context.now();
  auto other = plan.other_server;
  MovesOffNode moves(plan.machine.node.text);
  const bool has_moves =
      !plan.stranded.empty() && plan.stranded.back().kind == core::server::StrandedKind::move;
  return poll_progress(kRemovalPollInterval, [&]() -> core::Result<bool> {
    const auto removal = decoded<Removal>(call.api.get("/v1/cluster/removal/" + path_id(id)));
    if (!removal.ok()) {
      // The agent may be the one that is removed, under another address.
      if (!other.empty()) call.api = call.api.at("https://" + std::exchange(other, ""));
      if (call.context.now() - seen_at < kRemovalUnseenFor) return false;
      return core::within(
          "the servers go on with the removal, but this command cannot follow it; run it again",
          removal.error());
    }
    seen_at = call.context.now();
    if (has_moves) moves.show(call);
    if (removal->stage != RemovalStage::stopped) return removal->stage == RemovalStage::done;
    return core::Error{core::Errc::conflict, "the removal has stopped, and the machine is still a member: " +
                                                 plain_word(removal->reason)};
  });
}

void report_removed(const Call& call, const RemovalPlan& plan) {
  const auto name = plain_word(plan.machine.name);
  if (!plan.machine.member.empty())
    call.say(name +
             " is removed, and its certificate is refused. To reset it, run there: nomad cluster leave");
  else
    call.say(name +
             " is removed. It did not join with a ticket, so it comes back unless its agent is stopped.");
  if (plan.holds_keys)
    call.say(
        "As a server it has held all keys of the cluster: wipe its disk, or run `nomad cluster rotate-ca`.");
}

core::Status remove_named(Call& call, const std::string& name, std::optional<core::Duration> deadline) {
  TRY(const auto plan, ask_for_plan(call.api, name));
  if (!plan.done) {
    TRY(check_stranded(call, plan));
    TRY(ask_another(call, plan));
    if (!plan.machine.node.empty()) call.say("Draining " + plain_word(plan.machine.name) + "...");
    TRY(remove_by_leader(call, plan, deadline));
  }
  if (plan.holds_keys)
    if (const auto members = cluster_members(call.api); members.ok()) remember_servers(call, *members);
  report_removed(call, plan);
  return core::ok_status();
}

core::Result<int> remove_machine(Call& call) {
  std::optional<core::Duration> deadline;
  if (call.has("deadline")) {
    const auto given = core::parse_duration(call.text("deadline"));
    if (!given.ok()) return call.misused("-deadline must be a duration, like 10m");
    deadline = given->count() > 0 ? *given : core::Duration(-1);
  }
  const auto removed = remove_named(call, call.word(0), deadline);
  if (!removed.ok()) return core::within("Error removing " + call.word(0), removed.error());
  return 0;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands cluster_remove_commands() {
  return {
      {{"cluster remove",
        "Takes a machine out of the cluster",
        {"name"},
        {option("deadline", "duration",
                "Stop the tasks that have not moved after this duration; 0 stops them at once. Default: 1h."),
         flag("force", "Remove the machine although data would be lost, or a volume could get two writers.")},
        "Removes a machine, given by its name or by the ID of its node, member or server. First lists the "
        "volumes and jobs that the removal would strand. The leader then drains the node, moves its host "
        "volumes, removes a server "
        "from the Raft voters, revokes the certificate and purges the node. The command only follows that "
        "work: it may be interrupted and run again. It fails if the other servers would have no majority."},
       enroll::remove_machine}};
}

}  // namespace cli

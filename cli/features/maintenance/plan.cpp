// SPDX-License-Identifier: MPL-2.0
#include "cli/features/maintenance/plan.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>

#include "cli/features/maintenance/progress.h"
#include "core/base/limits/maintenance.h"
#include "core/base/text/join.h"
#include "net/uv/addresses/resolver.h"

namespace cli::maintenance {
namespace {

using core::limits::kDomainsLookedUpMax;
using core::maintenance::Plan;
using core::maintenance::PlannedMachine;

std::string listed(const std::vector<std::string>& names) { return core::join(names, ", "); }

void show_turns(const Call& call, const Plan& plan, bool reboots) {
  std::vector<Row> rows{reboots ? Row{"Turn", "Machine", "Role", "Moves First", "Pauses"}
                                : Row{"Turn", "Machine", "Role", "Release"}};
  for (const auto& machine : plan.machines) {
    if (!machine.left_out.empty()) continue;
    rows.push_back({std::to_string(rows.size()), machine.name, machine.role,
                    reboots ? listed(machine.moving) : machine.release});
    if (reboots) rows.back().push_back(listed(machine.pausing));
  }
  if (rows.size() > 1) call.out(call.table(std::move(rows), {}, "-"));
}

void show_left_out(const Call& call, const Plan& plan) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> names;
  for (const auto& machine : plan.machines)
    if (!machine.left_out.empty()) names[{machine.left_out, machine.remedy}].push_back(machine.name);
  for (const auto& [why, machines] : names) {
    call.say("Left out, because " + why.first + ": " + listed(machines));
    if (!why.second.empty()) call.out("    Run there: " + why.second);
  }
}

// A browser tries the other addresses of a domain while one does not answer.
void show_single_domains(const Call& call, const Plan& plan) {
  std::size_t asked = 0;
  for (const auto& host : plan.hosts) {
    if (host.starts_with('*') || ++asked > kDomainsLookedUpMax) continue;
    const auto found = net::uv::resolve_now({host, 0});
    std::set<std::string> all, older;  // a machine may have an address of each family
    for (const auto& address : found.ok() ? *found : std::vector<net::uv::Address>())
      (address.ip.find(':') == std::string::npos ? older : all).insert(address.ip);
    if (!older.empty()) all = older;
    if (all.size() != 1) continue;
    const auto machine = std::ranges::find(plan.machines, *all.begin(), &PlannedMachine::address);
    if (machine == plan.machines.end())
      call.say(host + " points only at " + *all.begin() +
               ". Unless that is a load balancer, the site pauses with one machine.");
    else if (machine->left_out.empty())
      call.say(host + " points only at " + machine->name + ", so the site pauses with that machine.");
  }
  if (asked > kDomainsLookedUpMax)
    call.say(std::format("Only {} of {} domains were looked up.", kDomainsLookedUpMax, asked));
}

}  // namespace

core::Result<Plan> read_plan(const Call& call, const core::maintenance::Request& request) {
  const std::string failing = request.reboots ? "Error planning the reboot" : "Error planning the upgrade";
  TRY(const auto reply, call.put(failing, std::string(kMaintenanceRoute) + "/plan", core::to_json(request)));
  return call.shown<Plan>(failing, reply.body.root());
}

// A token that may only follow gets no plan.
void recall_left_out(const Call& call, core::maintenance::Request request) {
  request.only_required = false;
  if (const auto plan = read_plan(call, request); plan.ok()) show_left_out(call, *plan);
}

void show_plan(const Call& call, const Plan& plan, bool reboots) {
  show_turns(call, plan, reboots);
  show_left_out(call, plan);
  show_single_domains(call, plan);
  for (const auto& warning : plan.warnings) call.say(warning);
}

}  // namespace cli::maintenance

// SPDX-License-Identifier: MPL-2.0
// `system rebalance`: moves allocations to make room or to even out the load.
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "core/server/queries/rebalancing.h"

namespace cli {
namespace {

core::Result<int> rebalance(Call& call) {
  constexpr auto kFailing = "Error rebalancing the cluster";
  constexpr auto kPath = "/v1/system/rebalance";
  const bool apply = call.has("apply");
  if (apply && call.has("plan")) return call.misused("-plan and -apply exclude each other.");
  Api::Parameters max;
  if (call.given("max")) max.emplace_back("max", std::to_string(call.number("max", 0)));
  TRY(const auto reply, apply ? call.put(kFailing, kPath, "", max) : call.get(kFailing, kPath, max));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto proposed, call.shown<core::server::ProposedMoves>(kFailing, reply.body.root()));
  const auto omitted = reply.body.root().find("Omitted");
  const bool partial = omitted.present && omitted.value.text() != "0";
  if (partial)
    call.out("Moves in namespaces that this token may not read are not shown: " + omitted.value.text());
  if (proposed.moves.empty() && !partial) call.out("No move would help");
  if (proposed.moves.empty()) return 0;
  std::vector<Row> rows{{"Allocation", "Name", "From", "To", "Reason"}};
  for (const auto& move : proposed.moves)
    rows.push_back({call.id(move.alloc.text), move.name, move.from_name, move.to_name, move.why});
  call.out(call.table(std::move(rows)));
  call.out(apply ? "\nThese allocations are moving. Further moves may be possible once they run."
                 : "\nNothing was changed. 'nomad system rebalance -apply' moves them.");
  return 0;
}

}  // namespace

Commands system_rebalance_commands() {
  return {
      {{"system rebalance",
        "Moves services to make room or to even out the load",
        {},
        {flag("plan", "Only show what would move; the default."), flag("apply", "Move the allocations."),
         number("max", "The maximum number of moves at a time. Default: 10."), kVerbose, kJson, kTemplate},
        "Proposes moves of running services that make room for unplaced allocations. With the scheduler "
        "algorithm 'spread', the moves also even out the load of the nodes. A group's migrate block limits "
        "how many of its allocations move at a time."},
       rebalance}};
}

}  // namespace cli

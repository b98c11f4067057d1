// SPDX-License-Identifier: MPL-2.0
// Commands for operators: `operator log`, `operator metrics`, `operator salvage` and `system gc`.
#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

core::Result<int> salvage(Call& call) {
  if (!call.has("yes"))
    return Error{Errc::invalid,
                 "The log entries after the damage will be lost. Give -yes if no other server has a copy."};
  const auto salvaged = ::agent::salvage(call.word(0));
  if (!salvaged.ok()) return core::within("Error salvaging the log", salvaged.error());
  if (salvaged->damage.empty()) {
    call.out("The log is intact; nothing was changed.");
    return 0;
  }
  for (const auto& damage : salvaged->damage) call.out("Damaged: " + damage);
  call.out("The log now ends with entry " + std::to_string(salvaged->last_entry.value) + ".");
  call.out("Copies of its files as they were: " + salvaged->copies);
  return 0;
}

core::Result<int> log(Call& call) {
  Api::Parameters parameters;
  for (const auto* name : {"from", "type"})
    if (call.has(name)) parameters.emplace_back(name, call.text(name));
  if (call.has("f")) parameters.emplace_back("follow", "true");
  auto shown = call.api.stream("/v1/operator/log", parameters,
                               [&](std::string_view bytes) { return call.context.ui.raw(bytes); });
  if (!shown.ok()) return core::within("Error reading the log", std::move(shown).error());
  return 0;
}

core::Result<int> metrics(Call& call) {
  const auto format = call.text("format");
  if (call.as_data() && format == "prometheus")
    return Error{Errc::invalid, "-json and -t cannot be combined with -format=prometheus"};
  constexpr auto kFailing = "Error querying metrics";
  if (call.has("t")) {
    TRY(const auto reply, call.get(kFailing, "/v1/metrics"));
    return call.show_data(reply.body.root());
  }
  Api::Parameters parameters;
  if (!format.empty()) parameters.emplace_back("format", format);
  if (call.has("pretty")) parameters.emplace_back("pretty", "1");
  std::string shown;
  auto read = call.api.stream("/v1/metrics", parameters,
                              [&](std::string_view bytes) { return shown.append(bytes), true; });
  if (!read.ok()) return core::within(kFailing, std::move(read).error());
  while (!shown.empty() && shown.back() == '\n') shown.pop_back();
  call.out(shown);
  return 0;
}

core::Result<int> collect_garbage(Call& call) {
  TRY(call.put("Error running system garbage-collection", "/v1/system/gc", ""));
  return 0;
}

}  // namespace

Commands operator_commands() {
  return {
      {{"operator log",
        "Prints the committed entries of the Raft log",
        {},
        {option("from", "index", "The first entry to print; by default the oldest that is kept."),
         option("type", "names",
                "Only these event types, separated by commas: JobRegistered, PlansApplied, ..."),
         flag("f", "Follow the log as entries are committed.")},
        "Prints the committed entries of a server's log as lines of JSON: Index, Term, Time, Type, Digest "
        "(of the "
        "whole history up to the "
        "entry) and the Event."},
       log},
      {{"operator metrics",
        "Prints an agent's metrics",
        {},
        {flag("pretty", "Indent the JSON."), option("format", "name", "The format: json or prometheus."),
         kJson, kTemplate},
        "Prints an agent's metrics for the last completed interval."},
       metrics},
      {{"operator salvage",
        "Truncates a damaged Raft log before the damage",
        {"data-dir"},
        {flag("yes", "Confirm that the log is truncated.")},
        "Truncates a damaged Raft log before the damage. Use it if a server refuses to start and no other "
        "server has the entries. Acknowledged writes after the damage are lost. Copies of the original files "
        "are kept beside the log. The agent must be stopped.",
        {},
        {},
        Asks::no_agent},
       salvage},
      {{"system gc",
        "Runs garbage collection",
        {},
        {},
        "Runs garbage collection now: removes finished jobs, evaluations, allocations and deployments, and "
        "down nodes, regardless of their age."},
       collect_garbage}};
}

}  // namespace cli

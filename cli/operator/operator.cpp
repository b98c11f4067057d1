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
                 "What is behind the damage will be lost. Give -yes if no other server has a copy."};
  const auto salvaged = ::agent::salvage(call.word(0));
  if (!salvaged.ok()) return core::within("Error salvaging the log", salvaged.error());
  if (salvaged->damage.empty()) {
    call.out("The log is sound; nothing was changed.");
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
    return Error{Errc::invalid, "-json and -t do not go with -format=prometheus"};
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
        "Prints what was committed",
        {},
        {option("from", "index", "The first entry to print; by default the oldest that is kept."),
         option("type", "names", "Only these, separated by commas: JobRegistered, PlansApplied, ..."),
         flag("f", "Follow the log as entries are committed.")},
        "Prints the committed entries of a server's log as lines of JSON: Index, Term, Time, Type, Digest "
        "(of the "
        "whole history up to the "
        "entry) and the Event."},
       log},
      {{"operator metrics",
        "Prints what an agent counted",
        {},
        {flag("pretty", "Indent the JSON."),
         option("format", "name", "json, or prometheus for its text format."), kJson, kTemplate},
        "Prints what an agent counted and measured in the last finished interval."},
       metrics},
      {{"operator salvage",
        "Saves what is intact of a damaged log",
        {"data-dir"},
        {flag("yes", "Do it.")},
        "For a server that refuses to start on a damaged log and whose entries no other server has: ends the "
        "log "
        "before the damage. What "
        "had been acknowledged behind it is lost. The files as they were are kept beside it. The agent must "
        "be "
        "stopped.",
        {},
        {},
        Asks::no_agent},
       salvage},
      {{"system gc",
        "Forgets what is finished",
        {},
        {},
        "Removes everything that is finished, whatever its age."},
       collect_garbage}};
}

}  // namespace cli

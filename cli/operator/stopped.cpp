// SPDX-License-Identifier: MPL-2.0
// Commands that read the data directory of a stopped agent.
#include "agent/run.h"
#include "cli/call.h"
#include "cli/commands.h"

namespace cli {
namespace {

using Print = core::Status (*)(const std::string& data_dir, const std::function<void(std::string_view)>& out);

core::Result<int> log_info(Call& call) {
  const auto log = ::agent::summarize_log(call.word(0));
  if (!log.ok()) return core::within("Error reading the log", log.error());
  call.out(call.key_values({{"Path", log->path},
                            {"Files", std::to_string(log->segments)},
                            {"Entries", std::to_string(log->entries)},
                            {"First Index", core::to_string(log->first)},
                            {"Last Index", core::to_string(log->last)},
                            {"Last Term", core::to_string(log->last_term)}}));
  return 0;
}

core::Result<int> log_entries(Call& call) {
  const auto printed = ::agent::print_log(call.word(0), [&](std::string_view line) {
    if (!call.has("pretty")) return void(call.context.ui.raw(line));
    const auto text = core::json::pretty(line);
    call.context.ui.raw(text.ok() ? *text : std::string(line));
  });
  if (!printed.ok()) return core::within("Error reading the log", printed.error());
  return 0;
}

core::Result<int> print_with(const Call& call, Print print) {
  std::string text;
  const auto printed = print(call.word(0), [&](std::string_view bytes) { text += bytes; });
  if (!printed.ok()) return core::within("Error reading the state", printed.error());
  TRY(const auto state, core::json::parse(text, {.bytes = text.size()}));
  return call.show_json(state.root());
}
core::Result<int> server_state(Call& call) { return print_with(call, ::agent::print_server_state); }
core::Result<int> client_state(Call& call) { return print_with(call, ::agent::print_client_state); }

}  // namespace

Commands stopped_commands() {
  return {{{"operator client-state",
            "Prints what a stopped client has stored",
            {"data-dir"},
            {},
            "Prints a client's node, its allocations and the state of their tasks as JSON. The agent must be "
            "stopped.",
            {},
            {},
            Asks::no_agent},
           client_state},
          {{"operator raft info",
            "Summarizes the log of a stopped server",
            {"data-dir"},
            {},
            "Verifies a server's Raft log and shows its range of entries. The agent must be stopped.",
            {},
            {},
            Asks::no_agent},
           log_info},
          {{"operator raft logs",
            "Prints the log of a stopped server",
            {"data-dir"},
            {flag("pretty", "Indent the JSON.")},
            "Prints the entries of a server's log as lines of JSON, in the format of 'nomad operator log'. "
            "The agent must be stopped.",
            {},
            {},
            Asks::no_agent},
           log_entries},
          {{"operator raft state",
            "Prints the state of a stopped server",
            {"data-dir"},
            {unused("last-index", "n", "the log is not applied again: the state in the database is printed")},
            "Prints the state in a server's database as JSON. The database may lack the newest entries of "
            "the Raft log. "
            "The agent must be stopped.",
            {},
            {},
            Asks::no_agent},
           server_state}};
}

}  // namespace cli

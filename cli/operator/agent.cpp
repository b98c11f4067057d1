// SPDX-License-Identifier: MPL-2.0
// The `agent` command, and `agent-info`.
#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"

namespace cli {
namespace {

namespace config = ::agent::config;

std::vector<Flag> flags() {
  std::vector<Flag> out;
  for (const auto& spec : config::flag_specs())
    out.push_back(spec.kind == config::FlagKind::boolean  ? flag(spec.name, spec.help)
                  : spec.kind == config::FlagKind::number ? option(spec.name, "n", spec.help)
                                                          : option(spec.name, "value", spec.help));
  return out;
}

core::Result<int> agent(Call& call) {
  config::Flags given;
  for (const auto& spec : config::flag_specs()) {
    if (spec.kind == config::FlagKind::boolean) {
      if (call.given(spec.name))
        TRY(config::set_flag(given, spec.name, call.has(spec.name) ? "true" : "false"));
      continue;
    }
    for (const auto& value : call.all(spec.name)) TRY(config::set_flag(given, spec.name, value));
  }
  if (call.given("rejoin") && !call.has("rejoin"))
    call.err("Warning: -rejoin=false changes nothing: a server always joins those that it knew");
  return ::agent::run(given, {.out = [&](std::string_view line) { call.out(line); },
                              .err = [&](std::string_view line) { call.err(line); }});
}

core::Result<int> info(Call& call) {
  constexpr auto kFailing = "Error querying agent info: failed querying self endpoint";
  TRY(const auto reply, call.get(kFailing, "/v1/agent/self"));
  const auto found = reply.body.root().find("stats");
  if (call.as_data()) return call.show_data(reply.body.root());
  if (!found.present) return 0;
  TRY(const auto stats,
      call.shown<std::map<std::string, std::map<std::string, std::string>>>(kFailing, found.value));
  for (const auto& [section, values] : stats) {
    call.out(section);
    for (const auto& [key, value] : values) call.out("  " + key + " = " + value);
  }
  return 0;
}

}  // namespace

Commands agent_commands() {
  return {{{"agent",
            "Runs an agent: a server, a client, or both",
            {},
            flags(),
            "Runs an agent as a server, a client or both, until the agent receives a stop signal.\n\n"
            "Each flag overrides a setting of the configuration.",
            {},
            {},
            Asks::no_agent},
           agent},
          {{"agent-info", "Shows an agent's statistics", {}, {kJson, kTemplate}}, info}};
}

}  // namespace cli

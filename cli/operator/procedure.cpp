// SPDX-License-Identifier: MPL-2.0
// `nomad procedure`: the same three commands for every kind of procedure.
#include "cli/commands.h"
#include "cli/common/follower.h"

namespace cli {

namespace {

constexpr std::string_view kProceduresFailing = "Error querying procedures";

core::Result<Procedure> procedure_named(const Call& call) {
  TRY(auto all, call.read<std::vector<Procedure>>(kProceduresFailing, "/v1/procedures"));
  const auto typed = call.word(0);
  std::erase_if(all, [&](const Procedure& one) {
    return typed.empty() || !(one.id.starts_with(typed) || (one.active() && one.subject == typed));
  });
  if (all.size() == 1) return all.front();
  return core::Error{
      core::Errc::not_found,
      core::quoted(typed) + (all.empty() ? " names no procedure" : " names several procedures")};
}

core::Result<int> list_procedures(Call& call) {
  TRY(const auto reply, call.get(kProceduresFailing, "/v1/procedures"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<Procedure>>(kProceduresFailing, reply.body.root()));
  std::vector<Row> rows{{"ID", "Procedure", "Stage", "Since", "Error"}};
  for (const auto& one : all)
    if (one.active() || call.has("all"))
      rows.push_back({core::is_uuid(one.id) ? call.id(one.id) : one.id, one.title, one.stage,
                      one.since.at.set() ? call.time(one.since.at) : "", one.error});
  call.out(rows.size() == 1 ? "No procedure is under way" : call.table(std::move(rows)));
  return 0;
}

core::Result<int> follow_named_procedure(Call& call) {
  TRY(const auto first, procedure_named(call));
  const auto last = follow_procedure(
      call, [&] { return call.read<Procedure>(kProceduresFailing, "/v1/procedure/" + path_id(first.id)); },
      [&](const Procedure& now) { return show_stage(call, now), core::ok_status(); });
  if (!last.ok() && last.error().code != core::Errc::not_found) return last.error();
  if (!last.ok())
    return call.say("The " + first.title + " has ended. `nomad why` lists it if it has failed."), 0;
  const auto text =
      "The " + last->title + " has ended: " + last->stage + (last->error.empty() ? "" : ": " + last->error);
  if (!last->succeeded()) return core::Error{core::Errc::rejected, text};
  return call.say(text), 0;
}

core::Result<int> cancel_procedure(Call& call) {
  TRY(const auto one, procedure_named(call));
  if (const auto done = call.api.remove("/v1/procedure/" + path_id(one.id)); !done.ok())
    return core::within("Error canceling the procedure", done.error());
  return call.say("Canceled the " + one.title), 0;
}

}  // namespace

Commands procedure_commands() {
  return {{{"procedure list",
            "Lists the procedures that are under way",
            {},
            {flag("all", "Also those that have ended recently."), kVerbose, kJson, kTemplate},
            "Lists moves, failovers, backups and restores of volumes, removals of machines, the rotation of "
            "the CA, orders of certificates, and `compose up` and `down`."},
           list_procedures},
          {{"procedure follow",
            "Follows a procedure to its end",
            {"procedure"},
            {},
            "Shows the stages of a procedure, named by its ID or by its volume, machine, host or project. "
            "Exits with "
            "1 if it fails."},
           follow_named_procedure},
          {{"procedure cancel",
            "Cancels a procedure",
            {"procedure"},
            {},
            "Cancels a procedure, named by its ID or by its volume, machine or project. Not every stage "
            "allows that."},
           cancel_procedure}};
}

}  // namespace cli

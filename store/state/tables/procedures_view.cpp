// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/procedures_view.h"

#include <format>

#include "core/procedures/procedure.h"
#include "store/state/tables/record_text.h"

namespace store::state {

namespace {

// `part` is the text of the record from the procedure's own members on.
struct ProcedureSource {
  std::string_view records, part;
  std::string id, kind, stage;
  std::string_view since;
};

std::string ended_stages() {
  std::string out;
  for (std::size_t kind = 0; kind < words(core::procedures::Kind{}).size(); ++kind)
    for (const auto& stage : stages_of(static_cast<core::procedures::Kind>(kind)))
      if (const auto name = std::format("'{}'", stage.name); stage.next.empty() && out.find(name) == out.npos)
        out += (out.empty() ? "" : ", ") + name;
  return out;
}

}  // namespace

core::Status add_procedures_view(Connection& db) {
  const auto stage = string_member("part", "Stage");
  const ProcedureSource sources[] = {
      {"kind = 'volume_move'", R"("SourceName":)", string_member("doc", "ID"), "'move'", stage, "Changed"},
      {"kind = 'volume_backups'", R"("Run":{)", string_member("part", "ID"),
       R"(iif(instr(part, '"Chooses":true') OR )" + stage +
           " NOT IN ('listing', 'saving', 'keeping', 'tidying'), 'restore', 'backup')",
       "coalesce(" + stage + ", 'listing')", "Changed"},
      {"kind = 'cluster' AND name GLOB 'volume-standby/*'", R"("LastFailover":{)",
       string_member("part", "ID"), "'failover'", "coalesce(" + stage + ", 'fencing')", "Changed"},
      {"kind = 'cluster' AND name GLOB 'removal/*'", "{", "substr(name, 9)", "'removal'",
       "coalesce(" + stage + ", 'draining')", "Changed"},
      {"kind = 'cluster' AND name = 'ca-rotation'", "{", "name", "'ca-rotation'",
       string_member("part", "Phase"), "Started"},
      {"kind = 'cluster' AND name GLOB 'ingress/certificate/*'", R"("Order":{)",
       string_member("part", "JobID"), "'certificate'",
       R"(iif(instr(part, '"Released":true'), 'ordering', 'placing'))", "Began"},
      {"kind = 'cluster' AND name GLOB 'project-operations/*'", R"("Operations":[)",
       string_member("part", "ID"), string_member("part", "Verb"), stage, "Changed"}};
  std::string selects;
  for (const auto& one : sources)
    selects += std::format(
        "{}\n  SELECT {} AS id, {} AS kind, {} AS namespace, iif(name = 'ca-rotation', 'CA', {}) AS subject, "
        "{} AS stage, datetime({}) AS since"
        " FROM (SELECT name, doc, {} AS part FROM record WHERE {}) WHERE part IS NOT NULL",
        selects.empty() ? "" : " UNION ALL", one.id, one.kind, string_member("doc", "Namespace"),
        string_member("doc", "Name"), one.stage, string_member("part", one.since),
        text_after("doc", one.part), one.records);
  // The view of a lower level lacks the kinds that came later.
  return db.execute("DROP VIEW IF EXISTS procedures; CREATE VIEW procedures AS SELECT * FROM (" + selects +
                    ") WHERE stage NOT IN (" + ended_stages() + ")");
}

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
// The members of the records have a fixed order, and a quotation mark within a string is escaped.
#include "store/features/volumes/copies_view.h"

#include <format>

#include "core/base/text/join.h"
#include "store/state/tables/record_text.h"

namespace store::state {
namespace {

std::string number_member(const std::string& text, std::string_view name) {
  return std::format("CAST({} AS INTEGER)", text_after(text, std::format(R"("{}":)", name)));
}

// A table with a row for each element of a list. `rows` selects `owner` and `rest`, a text that begins at or
// before the list. `start` begins each element, and `part` is the text up to the next one.
std::string elements(std::string_view table, std::string_view rows, std::string_view start) {
  return std::format(
      "{0}(owner, part, rest) AS (SELECT owner, NULL, {3} FROM ({1}) UNION ALL"
      " SELECT owner, '{2}' || substr(rest, 1, instr(rest || '{2}', '{2}') - 1), {3} FROM {0} WHERE rest IS "
      "NOT NULL)",
      table, rows, start, text_after("rest", start));
}

std::string records_below(std::string_view prefix, const std::string& rest) {
  return std::format(
      "SELECT substr(name, {}) AS owner, {} AS rest FROM record WHERE kind = 'cluster' AND name GLOB '{}*'",
      prefix.size() + 1, rest, prefix);
}

std::string text_before(const std::string& text, std::string_view end) {
  return std::format("substr({0}, 1, instr({0} || '{1}', '{1}') - 1)", text, end);
}

}  // namespace

std::string volume_copies_view() {
  const auto id = string_member("part", "ID"), time = string_member("part", "Time"),
             bytes = number_member("part", "Bytes");
  const std::string tables[] = {
      std::format("volume AS (SELECT {} AS id, {} AS name, substr(name, 1, instr(name, '/') - 1) AS "
                  "namespace, {} AS node FROM record WHERE kind = 'host_volume')",
                  string_member("doc", "ID"), string_member("doc", "Name"), string_member("doc", "NodeID")),
      std::format("standby AS (SELECT {} AS node, {} AS status FROM record WHERE kind = 'cluster' AND name "
                  "GLOB 'volume-standby/*')",
                  string_member("doc", "NodeID"),
                  text_before(text_after("doc", R"("Status":{)"), R"("LastFailover")")),
      elements("stored", records_below("volume-inventory/", "doc"), R"({"VolumeID":")"),
      std::format("size AS (SELECT owner, {} AS id, {} AS bytes, {} AS written FROM stored)",
                  string_member("part", "VolumeID"), bytes, string_member("part", "Written")),
      elements("snapshot",
               std::format("SELECT owner || {} AS owner, part AS rest FROM stored",
                           string_member("part", "VolumeID")),
               R"({"Time":")"),
      elements("mark", records_below("volume-copies/", text_before("doc", R"("Trash":[)")), R"({"Volume":{)"),
      // The volume's record also begins with "ID", so the entries are split at that record.
      elements("entry", records_below("volume-copies/", text_after("doc", R"("Trash":[)")),
               R"(","Volume":{)"),
      elements("backup",
               std::format("SELECT {} AS owner, {} AS rest FROM record WHERE kind = 'volume_backups'",
                           string_member("doc", "VolumeID"),
                           text_before(text_after("doc", R"("Backups":[)"), "]")),
               R"({"ID":")")};
  const auto size_on = [](std::string_view node) {
    return std::format("(SELECT bytes FROM size WHERE size.owner = {} AND size.id = volume.id)", node);
  };
  const std::string rows[] = {
      std::format("SELECT id, 'live' AS kind, NULL AS time, node, {} AS bytes FROM volume",
                  size_on("volume.node")),
      std::format(
          R"(SELECT id, 'standby', iif(instr(status, '"Current":true'), NULL, {}), standby.node, {} FROM volume JOIN standby ON instr(status, '"ID":"' || id))",
          string_member("status", "Time"), size_on("volume.node")),
      std::format(
          R"(SELECT volume.id, 'stray', written, mark.owner, bytes FROM volume JOIN mark ON {} = volume.id AND mark.owner != node AND NOT ({}) LEFT JOIN size ON size.owner = mark.owner AND size.id = volume.id)",
          id,
          R"(part GLOB '*"Unfilled":true*' OR instr(part, '"State":"gone"') OR instr(part, '"State":"abandoned"') OR instr(part, '"State":"partial"') OR instr(part, '"State":"verified"') OR instr(part, '"State":"torn"'))"),
      std::format("SELECT substr(owner, 37), 'snapshot', {}, substr(owner, 1, 36), NULL FROM snapshot WHERE "
                  "part IS NOT NULL",
                  time),
      std::format(R"(SELECT {}, 'trash', {}, owner, {} FROM entry WHERE NOT instr(part, '"CopyOf":"'))", id,
                  time, bytes),
      std::format("SELECT owner, 'backup', {}, NULL, {} FROM backup WHERE part IS NOT NULL", time, bytes)};
  return std::format(
      "WITH RECURSIVE {},\n  copy AS ({})\n"
      "  SELECT volume.namespace, volume.name AS volume, volume.id AS volume_id, copy.kind, "
      "datetime(copy.time) AS time,"
      " copy.node AS node_id, nullif(copy.bytes, 0) AS bytes FROM copy JOIN volume ON volume.id = copy.id",
      core::join(tables, ",\n  "), core::join(rows, "\n  UNION ALL "));
}

}  // namespace store::state

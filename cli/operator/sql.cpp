// SPDX-License-Identifier: MPL-2.0
// Asks the state database of a server, or a file, in SQL.
#include "agent/run.h"
#include "cli/call.h"
#include "cli/commands.h"
#include "core/base/json_members.h"

namespace cli {
namespace {

constexpr std::string_view kSqlFailing = "Error running the statement";

core::Result<core::json::Document> sql_on_file(const Call& call) {
  if (call.has("address") || call.has("stale") || call.looks_back())
    return call.misused("-file cannot be combined with -address, -stale or -at");
  const auto allowed = core::parse_duration(call.has("timeout") ? call.text("timeout") : "5s");
  if (!allowed.ok() || *allowed <= core::Duration::zero())
    return call.misused("-timeout must be a duration, such as 10s");
  const auto json = ::agent::query_state(call.text("file"), call.word(0), *allowed);
  if (!json.ok()) return core::within(kSqlFailing, json.error());
  return core::json::parse(*json, {.bytes = json->size()});
}

core::Result<core::json::Document> sql_on_server(const Call& call) {
  Api::Parameters parameters;
  if (call.has("stale")) parameters.emplace_back("stale", "true");
  if (call.has("timeout")) parameters.emplace_back("timeout", call.text("timeout"));
  core::json::Writer w;
  core::JsonMembers(w).add("Query", call.word(0));
  TRY(auto reply, call.put(kSqlFailing, "/v1/operator/sql", w.take(), std::move(parameters)));
  return std::move(reply.body);
}

std::string sql_text(core::json::Value value) {
  return value.kind() == core::json::Kind::string ? std::string(value.string()) : value.text();
}

Row sql_cells(core::json::Value values) {
  Row row;
  for (std::size_t i = 0; i < values.size(); ++i)
    row.push_back(values.element(i).is_null() ? "NULL" : plain_word(sql_text(values.element(i))));
  return row;
}

// RFC 4180. NULL is an empty field, an empty text is "". Spreadsheets run a text that begins like a formula,
// so that gets an apostrophe in front.
std::string csv_field(core::json::Value value) {
  if (value.is_null()) return "";
  auto text = sql_text(value);
  const auto first = text.find_first_not_of(' ');
  if (value.kind() == core::json::Kind::string && first != text.npos &&
      std::string_view("=+-@\t\r\n").find(text[first]) != text.npos)
    text.insert(0, "'");
  if (!text.empty() && text.find_first_of(",;\t\"\r\n") == text.npos) return text;
  std::string out = "\"";
  for (const char c : text) out.append(c == '"' ? 2 : 1, c);
  return out + "\"";
}

void show_csv_line(const Call& call, core::json::Value values) {
  std::string line;
  for (std::size_t i = 0; i < values.size(); ++i)
    line.append(i > 0 ? "," : "").append(csv_field(values.element(i)));
  call.context.ui.raw((call.context.columns > 0 ? plain_lines(line) : line) + "\n");
}

core::Result<int> operator_sql(Call& call) {
  if (call.has("csv") && call.as_data()) return call.misused("-csv cannot be combined with -json or -t");
  TRY(const auto answer, call.has("file") ? sql_on_file(call) : sql_on_server(call));
  const auto root = answer.root();
  const auto is = [&](const char* name, core::json::Kind kind) {
    return root.kind() == core::json::Kind::object && root.find(name).present &&
           root.find(name).value.kind() == kind;
  };
  if (!is("Columns", core::json::Kind::array) || !is("Rows", core::json::Kind::array) ||
      !is("Truncated", core::json::Kind::boolean))
    return core::within(kSqlFailing, core::invalid("the agent's response has no rows and columns"));
  const auto columns = root.find("Columns").value, rows = root.find("Rows").value;
  if (call.as_data()) {
    TRY(call.show_data(root));
  } else if (call.has("csv")) {
    show_csv_line(call, columns);
    for (std::size_t i = 0; i < rows.size(); ++i) show_csv_line(call, rows.element(i));
  } else {
    std::vector<Row> cells{sql_cells(columns)};
    for (std::size_t i = 0; i < rows.size(); ++i) cells.push_back(sql_cells(rows.element(i)));
    call.out(call.table(std::move(cells), {}, ""));
  }
  if (!root.find("Truncated").value.boolean()) return 0;
  call.err("The answer was cut off after " + std::to_string(rows.size()) +
           " rows: use WHERE, or LIMIT and OFFSET");
  return 2;
}

}  // namespace

Commands operator_sql_commands() {
  return {{{"operator sql",
            "Queries the state of the cluster in SQL",
            {"statement"},
            {option("file", "path",
                    "Instead of asking an agent, read a snapshot, a state.db or a server's data directory."),
             flag("csv", "Print comma-separated values."), kJson, kTemplate,
             flag("stale", "Let the server answer without asking the leader."),
             option("timeout", "duration",
                    "How long the statement may take. Default: 5s. A server allows at most 30s.")},
            "Runs one read-only SQL statement on the cluster's state, such as \"SELECT * FROM jobs\". The "
            "command needs a management token. Secrets are left out. The exit code is 2 if the result was "
            "truncated at 10,000 rows or 16 MiB."},
           operator_sql}};
}

}  // namespace cli

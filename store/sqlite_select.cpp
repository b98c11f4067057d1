// SPDX-License-Identifier: MPL-2.0
// Secrets are kept back table by table, judged by the pages that a compiled statement opens. SQLite's
// authorizer can hide single columns, but is not asked about those in a join's USING clause.
#include "store/sqlite_select.h"

#include <sqlite3.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "core/base/digests/digest.h"
#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace store {
namespace {

constexpr int kBusyWaitMs = 1000;

bool is_among(const char* name, std::initializer_list<const char*> names) {
  return std::any_of(names.begin(), names.end(), [&](auto one) { return sqlite3_stricmp(name, one) == 0; });
}

bool only_reads(int action, const char* first, const char* second) {
  switch (action) {
    case SQLITE_SELECT:
    case SQLITE_READ:
    case SQLITE_RECURSIVE:
      return true;
    case SQLITE_FUNCTION:
      return !is_among(second, {"load_extension", "fts3_tokenizer"});
    case SQLITE_PRAGMA:
      return is_among(first, {"table_list", "table_info", "index_list", "index_info"});
    case SQLITE_UPDATE:  // SQLite asks this for itself when it first meets json_each, and changes nothing
      return is_among(first, {"sqlite_master"});
    default:
      return false;
  }
}

void write_column(core::json::Writer& w, sqlite3_stmt* row, int column) {
  const auto type = sqlite3_column_type(row, column);
  if (type == SQLITE_NULL) return w.null();
  if (type == SQLITE_INTEGER) return w.int64(sqlite3_column_int64(row, column));
  if (type == SQLITE_FLOAT) return w.number(sqlite3_column_double(row, column));
  const auto* at = static_cast<const char*>(sqlite3_column_blob(row, column));
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(row, column));
  const auto bytes = at == nullptr ? std::string_view("") : std::string_view(at, size);
  w.string(type == SQLITE_BLOB ? core::hex(bytes) : core::utf8::repaired(bytes));
}

class Selection {
 public:
  explicit Selection(const SelectOptions& options) : options_(options) {}

  core::Status open(const std::string& path) {
    sqlite3* opened = nullptr;
    const int result =
        sqlite3_open_v2(path.c_str(), &opened, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX, nullptr);
    db_.reset(opened);
    if (result != SQLITE_OK) return core::within(path, error());
    set_limits();
    // Large sorts go to a temporary file, not to memory. Copies and statement see the same state.
    TRY(execute("PRAGMA temp_store = FILE; BEGIN"));
    TRY(const auto id, texts("PRAGMA application_id"));
    if (id != Texts{std::to_string(options_.application_id)})
      return core::Error{core::Errc::corrupt, path + ": not a database of this kind"};
    return core::ok_status();
  }

  core::Result<std::string> answer(std::string_view sql) {
    TRY(const auto wanted, secrets_opened_by(sql));
    if (!wanted.empty()) {
      TRY(replace_by_copies(wanted));
      TRY(const auto still, secrets_opened_by(sql));
      if (!still.empty())
        return core::invalid("the table " + std::string(still.front()->name) +
                             " has secrets: name tables and views without \"main.\"");
    }
    guard(true);
    TRY(const auto statement, prepare_users(sql));
    return rows_of(statement.get());
  }

 private:
  using Statement = std::unique_ptr<sqlite3_stmt, decltype(&sqlite3_finalize)>;
  using Texts = std::vector<std::string>;
  using Tables = std::vector<const SecretTable*>;

  void set_limits() {
    const char* modules[] = {"json_each", "json_tree", nullptr};  // others can show the pages of the file
    sqlite3_drop_modules(db_.get(), modules);
    sqlite3_busy_timeout(db_.get(), kBusyWaitMs);
    sqlite3_limit(db_.get(), SQLITE_LIMIT_ATTACHED, 0);
    sqlite3_limit(db_.get(), SQLITE_LIMIT_LENGTH, static_cast<int>(options_.bytes_max));
    sqlite3_limit(db_.get(), SQLITE_LIMIT_COLUMN, core::limits::kSqlColumnsMax);
    sqlite3_limit(db_.get(), SQLITE_LIMIT_LIKE_PATTERN_LENGTH, core::limits::kSqlPatternBytesMax);
  }

  void guard(bool on) {
    const auto ask = [](void* self, int action, const char* first, const char* second, const char*,
                        const char*) noexcept {
      return static_cast<Selection*>(self)->authorize(action, first, second);
    };
    sqlite3_set_authorizer(db_.get(), on ? +ask : nullptr, this);
  }
  int authorize(int action, const char* first, const char* second) {
    if (only_reads(action, first, second)) return SQLITE_OK;
    refused_ = true;
    return SQLITE_DENY;
  }

  static core::Error more_than_reads() { return core::invalid("only statements that read are allowed"); }
  core::Error error() const {
    if (refused_) return more_than_reads();
    const std::string why = sqlite3_errmsg(db_.get());
    switch (sqlite3_errcode(db_.get())) {
      case SQLITE_NOMEM:
        return {core::Errc::too_large, why};
      case SQLITE_ERROR:
      case SQLITE_TOOBIG:
      case SQLITE_MISMATCH:
        return core::invalid(why);
      case SQLITE_CORRUPT:
      case SQLITE_NOTADB:
        return {core::Errc::corrupt, why};
      case SQLITE_CANTOPEN:
        return {core::Errc::not_found, why};
      default:
        return {core::Errc::io, why};
    }
  }

  core::Status execute(const std::string& sql) {
    if (sqlite3_exec(db_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK) return error();
    return core::ok_status();
  }
  // Compiles the first statement and takes it off `sql`. Null if there is none.
  core::Result<Statement> take_statement(std::string_view& sql) {
    sqlite3_stmt* made = nullptr;
    const char* rest = nullptr;
    if (sql.empty()) return Statement(nullptr, sqlite3_finalize);
    if (sqlite3_prepare_v2(db_.get(), sql.data(), static_cast<int>(sql.size()), &made, &rest) != SQLITE_OK)
      return error();
    sql.remove_prefix(static_cast<std::size_t>(rest - sql.data()));
    return Statement(made, sqlite3_finalize);
  }
  core::Result<bool> step(sqlite3_stmt* statement) {
    const int result = sqlite3_step(statement);
    if (result != SQLITE_ROW && result != SQLITE_DONE) return error();
    return result == SQLITE_ROW;
  }
  static std::string text_at(sqlite3_stmt* row, int column) {
    const auto* text = reinterpret_cast<const char*>(sqlite3_column_text(row, column));
    return text == nullptr ? "" : text;
  }
  // Runs a statement, and returns the first column of its rows.
  core::Result<Texts> texts(std::string_view sql) {
    TRY(const auto statement, take_statement(sql));
    for (Texts out;;) {
      TRY(const bool more, step(statement.get()));
      if (!more) return out;
      out.push_back(text_at(statement.get(), 0));
    }
  }

  // REQUIRES: guard(true), since a PRAGMA acts when it is compiled.
  core::Result<Statement> prepare_users(std::string_view sql) {
    if (sql.find('\0') != sql.npos) return core::invalid("the statement contains a zero byte");
    TRY(auto statement, take_statement(sql));
    if (!statement) return core::invalid("the SQL statement is empty");
    if (!sqlite3_stmt_readonly(statement.get()) || sqlite3_column_count(statement.get()) == 0)
      return more_than_reads();
    if (const auto next = take_statement(sql); !next.ok() || *next)
      return core::invalid("only one statement is allowed");
    return statement;
  }

  // The first pages of the tables and indexes in the file that the statement would read.
  core::Result<Texts> pages_opened_by(std::string_view sql) {
    constexpr int kOpcode = 1, kPage = 3, kDatabase = 4;  // columns of EXPLAIN
    TRY(const auto statement, prepare_users(sql));
    if (sqlite3_stmt_isexplain(statement.get()) != 0) return Texts();
    const auto explain = "EXPLAIN " + std::string(sql);
    std::string_view text = explain;
    TRY(const auto program, take_statement(text));
    for (Texts pages;;) {
      TRY(const bool more, step(program.get()));
      if (!more) return pages;
      const auto opcode = text_at(program.get(), kOpcode);
      if ((opcode == "OpenRead" || opcode == "ReopenIdx") && text_at(program.get(), kDatabase) == "0")
        pages.push_back(text_at(program.get(), kPage));
    }
  }

  core::Result<Tables> secrets_opened_by(std::string_view sql) {
    guard(true);
    TRY(const auto opened, pages_opened_by(sql));
    guard(false);
    Tables out;
    for (const auto& table : options_.secrets) {
      TRY(const auto own, texts("SELECT rootpage FROM main.sqlite_schema WHERE tbl_name = '" +
                                std::string(table.name) + "'"));
      if (std::find_first_of(opened.begin(), opened.end(), own.begin(), own.end()) != opened.end())
        out.push_back(&table);
    }
    return out;
  }

  // Temporary tables hide those of the file, but not from its views. So the views are copied too.
  core::Status replace_by_copies(const Tables& tables) {
    for (const auto* table : tables) TRY(copy(*table));
    constexpr std::string_view kCreate = "CREATE VIEW ";
    TRY(const auto views, texts("SELECT sql FROM main.sqlite_schema WHERE type = 'view'"));
    for (const auto& view : views)
      if (view.starts_with(kCreate))
        TRY(texts("CREATE TEMP VIEW IF NOT EXISTS " + view.substr(kCreate.size())));
    return core::ok_status();
  }

  core::Status copy(const SecretTable& table) {
    const std::string name(table.name);
    TRY(const auto columns, texts("SELECT name FROM pragma_table_info('" + name + "', 'main')"));
    std::string list;
    for (const auto& column : columns) {
      const bool hidden = std::find(table.hidden.begin(), table.hidden.end(), column) != table.hidden.end();
      list.append(list.empty() ? "" : ", ").append(hidden ? "NULL AS \"" : "\"").append(column).append("\"");
    }
    TRY(texts("CREATE TEMP TABLE " + name + " AS SELECT " + list + " FROM main." + name));
    return execute(std::string(table.then));
  }

  core::Result<std::string> rows_of(sqlite3_stmt* statement) {
    const int columns = sqlite3_column_count(statement);
    core::json::Writer w;
    w.begin_object();
    w.key("Columns");
    w.begin_array();
    for (int i = 0; i < columns; ++i) w.string(core::utf8::repaired(sqlite3_column_name(statement, i)));
    w.end_array();
    w.key("Rows");
    w.begin_array();
    bool more = true;
    for (std::size_t rows = 0;; ++rows) {
      TRY(more, step(statement));
      if (!more || rows == options_.rows_max) break;
      const auto row = row_of(statement, options_.bytes_max - std::min(w.view().size(), options_.bytes_max));
      if (row.empty()) break;
      w.raw(row);
    }
    w.end_array();
    w.key("Truncated");
    w.boolean(more);
    w.end_object();
    return w.take();
  }

  // Empty if it needs more bytes than `room`.
  static std::string row_of(sqlite3_stmt* statement, std::size_t room) {
    core::json::Writer w;
    w.begin_array();
    for (int i = 0; i < sqlite3_column_count(statement); ++i) {
      write_column(w, statement, i);
      if (w.view().size() > room) return "";
    }
    w.end_array();
    return w.take();
  }

  const SelectOptions& options_;
  bool refused_ = false;  // SQLite does not report all refusals as SQLITE_AUTH
  std::unique_ptr<sqlite3, decltype(&sqlite3_close)> db_{nullptr, sqlite3_close};
};

}  // namespace

core::Result<std::string> select_as_json(const std::string& path, std::string_view sql,
                                         const SelectOptions& options) {
  Selection selection(options);
  TRY(selection.open(path));
  if (options.on_open) options.on_open();
  return selection.answer(sql);
}

}  // namespace store

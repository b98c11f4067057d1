// SPDX-License-Identifier: MPL-2.0
// A SQLite connection, prepared statements kept for reuse, and transactions, with errors as values.
//
//   TRY(db.run("INSERT INTO nodes (id, status) VALUES (?1, ?2)", id, "ready"));
//   TRY(auto query, db.query("SELECT id, status FROM nodes WHERE status = ?1", "ready"));
//   for (;;) {
//     TRY(const bool row, query.step());
//     if (!row) break;
//     use(query.text(0), query.text(1));
//   }
//
// SQLiteCpp opens and closes the database; its exceptions are caught in sqlite.cpp. Statements call SQLite
// directly, so that text columns can be read without a copy. A connection may be used by one thread only.
//
// Error codes: corrupt (damaged, or not a database), no_space, io, busy (another connection kept the database
// locked for longer than the busy timeout), permission, conflict (a constraint), too_large, invalid (wrong
// SQL). The detail names the file and the statement, never a bound value.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace store {

class Flag;  // by_two.h

enum class ColumnKind : std::uint8_t { null, integer, real, text, blob };

// The value of a column or of a parameter. Text and blobs are borrowed.
struct Value {
  ColumnKind kind = ColumnKind::null;
  std::int64_t integer = 0;  // or the bits of a real number
  core::ByteView bytes{};    // of text or a blob
};

// A value to bind: null, a number, text, or a blob (made with Bound::blob, since bytes are taken for text).
class Bound {
 public:
  Bound(std::nullptr_t) : kind_(Kind::null) {}
  Bound(std::nullopt_t) : kind_(Kind::null) {}
  template <std::integral T>
  Bound(T v) : kind_(Kind::integer), integer_(static_cast<std::int64_t>(v)) {}
  template <std::floating_point T>
  Bound(T v) : kind_(Kind::real), real_(v) {}
  Bound(std::string_view v) : kind_(Kind::text), bytes_(v) {}
  Bound(const std::string& v) : kind_(Kind::text), bytes_(v) {}
  Bound(const char* v) : kind_(Kind::text), bytes_(v) {}
  template <class T>
  Bound(const std::optional<T>& v) : Bound(v ? Bound(*v) : Bound(nullptr)) {}
  static Bound blob(core::ByteView v) {
    Bound bound(v);
    bound.kind_ = Kind::blob;
    return bound;
  }
  Value value() const;

 private:
  friend struct BoundAccess;
  using Kind = ColumnKind;
  Kind kind_;
  union {
    std::int64_t integer_;
    double real_;
    std::string_view bytes_;
  };
};

// One use of a prepared statement. The destructor resets the statement, clears its bindings and returns it to
// the connection, which must outlive the Query. Columns count from 0. Text and blobs are borrowed until the
// next step.
class Query {
 public:
  Query(Query&& other) noexcept;
  Query& operator=(Query&&) = delete;
  ~Query();

  // Binds ?<position>, counted from 1, to a copy of the value.
  // REQUIRES: the statement has that parameter, and was not stepped since it was prepared or reset.
  Query& bind(int position, const Bound& value);
  // True if there is a row, false at the end.
  core::Result<bool> step();
  // Steps to the end and ignores the rows. Returns the number of rows changed.
  core::Result<std::int64_t> run();
  // Back to before the first step; bindings stay.
  void reset();

  int columns() const;
  ColumnKind kind(int column) const;
  bool is_null(int column) const { return kind(column) == ColumnKind::null; }
  std::int64_t integer(int column) const;  // 0 for NULL
  std::uint64_t unsigned_integer(int column) const { return static_cast<std::uint64_t>(integer(column)); }
  double real(int column) const;            // 0 for NULL
  std::string_view text(int column) const;  // empty for NULL; numbers as SQLite prints them
  core::ByteView blob(int column) const;    // empty for NULL
  Value value(int column) const;
  std::string_view name(int column) const;
  const std::string& path() const;  // of the database

 private:
  friend class Connection;
  struct Slot;
  explicit Query(Slot* slot) : slot_(slot) {}
  void bind_borrowed(int position, const Bound& value);

  Slot* slot_;  // null once moved from
};

enum class Access {
  read_only,   // must exist
  read_write,  // must exist
  create,      // made if missing
};

struct SqliteOptions {
  Access access = Access::create;
  // Written into a new file, and checked when an existing one is opened. 0: neither.
  std::int32_t application_id = 0;
  core::Duration busy_timeout = std::chrono::seconds(5);
  // Write-ahead log with synchronous=NORMAL: a power cut may lose the latest transactions, never
  // damage the file. Off: a rollback journal with synchronous=FULL.
  bool wal = true;
  // Every commit is durable before it returns (synchronous=FULL).
  bool sync_every_commit = false;
  std::size_t cache_kib = 8 * 1024;
  // Pages in the write-ahead log at which a commit copies it into the database file, which takes two syncs.
  std::size_t checkpoint_pages = 1000;
  // Nothing is synced, and no journal is written. For a file that the caller syncs and renames once it is
  // complete.
  bool draft = false;
};

class Connection {
 public:
  // Checks that the file is a database and, if an application id is given, that it has that id.
  static core::Result<Connection> open(const std::string& path, const SqliteOptions& options);
  // Opens a database in memory that starts as a copy of the database in `bytes`.
  static core::Result<Connection> from_bytes(core::ByteView bytes, const SqliteOptions& options);
  Connection(Connection&&) noexcept;
  Connection& operator=(Connection&&) noexcept;
  ~Connection();  // REQUIRES: all its queries are destroyed

  // Runs one or more statements without parameters and does not cache them: for schema changes and pragmas.
  core::Status execute(const std::string& sql);

  // Returns a statement ready to step. It is prepared once and cached by its text. If the cached one is in
  // use, a second one is prepared and not cached.
  template <class... Values>
  core::Result<Query> query(std::string_view sql, const Values&... values) {
    TRY(auto q, prepare(sql));
    [[maybe_unused]] int position = 0;
    (q.bind(++position, Bound(values)), ...);
    return q;
  }
  // Runs the statement to the end and returns the number of rows changed. Values are borrowed, not copied.
  template <class... Values>
  core::Result<std::int64_t> run(std::string_view sql, const Values&... values) {
    TRY(auto q, prepare(sql));
    [[maybe_unused]] int position = 0;
    (q.bind_borrowed(++position, Bound(values)), ...);
    return q.run();
  }
  // As query() and run(), for a number of values that is known only at run time.
  core::Result<Query> query_all(std::string_view sql, std::span<const Bound> values);
  core::Result<std::int64_t> run_all(std::string_view sql, std::span<const Bound> values);
  // The first column of the first row, or nothing if there is no row.
  template <class... Values>
  core::Result<std::optional<std::int64_t>> get_integer(std::string_view sql, const Values&... values) {
    TRY(auto q, query(sql, values...));
    TRY(const bool row, q.step());
    if (!row) return std::optional<std::int64_t>();
    return std::optional<std::int64_t>(q.integer(0));
  }
  template <class... Values>
  core::Result<std::optional<std::string>> get_text(std::string_view sql, const Values&... values) {
    TRY(auto q, query(sql, values...));
    TRY(const bool row, q.step());
    if (!row) return std::optional<std::string>();
    return std::optional<std::string>(q.text(0));
  }

  // Defines an SQL function `name(...)` for this connection; it takes any number of values.
  void define(const std::string& name, std::function<std::int64_t(std::span<const Value>)> function);

  // Statements fail soon after another thread has raised `stop`. Null: they no longer look at it.
  void interrupt_by(Flag* stop);

  core::Result<std::int32_t> user_version();
  core::Status set_user_version(std::int32_t version);
  std::int64_t last_insert_rowid() const;
  bool in_transaction() const;

  // Copies the write-ahead log into the database file. Does not wait for readers, so part of the log may
  // remain.
  core::Status checkpoint();
  // Writes a complete, compact copy of the current state to a new file, which must not exist. Other
  // connections may write meanwhile. The copy may not be fully synced yet. `between` is called every few
  // dozen rows; if it returns an error, the copy stops with that error. REQUIRES: not in a transaction.
  core::Status copy_to(const std::string& path, const std::function<core::Status()>& between = nullptr);
  // Replaces the content by a copy of the database at `path`, in one transaction: other connections read the
  // old content until it ends, and a crash leaves the old or the new. REQUIRES: not in a transaction.
  core::Status copy_from(const std::string& path);
  core::Status copy_from(Connection& source);
  // Runs SQLite's own check of structure and indexes; Errc::corrupt says what it found.
  core::Status quick_check();

  const std::string& path() const;

 private:
  friend class Query;
  struct State;
  explicit Connection(std::unique_ptr<State> state);
  core::Result<Query> prepare(std::string_view sql);

  std::unique_ptr<State> state_;
};

// BEGIN ... COMMIT. The destructor rolls back if commit() was not called. Queries that read inside the
// transaction must be destroyed or reset before commit.
class Transaction {
 public:
  enum class Kind {
    read,   // one consistent view from the first read on; inside another transaction it joins that one
    write,  // takes the write lock at once, so that it cannot fail with `busy` half-way
  };
  static core::Result<Transaction> begin(Connection& connection, Kind kind);
  Transaction(Transaction&& other) noexcept;
  Transaction& operator=(Transaction&&) = delete;
  ~Transaction();

  // After a failure the transaction is rolled back. REQUIRES: a write transaction that is still open.
  core::Status commit();
  void rollback();

 private:
  Transaction() = default;
  explicit Transaction(Connection& connection) : connection_(&connection) {}
  Connection* connection_ = nullptr;  // null once ended, or when it joined another transaction
};

}  // namespace store

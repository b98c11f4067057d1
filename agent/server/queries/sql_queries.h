// SPDX-License-Identifier: MPL-2.0
// Runs the SQL of operators on this server's database. SQLite cannot be interrupted inside a function such as
// instr or LIKE, so each statement runs in a process of its own (net/isolate), and several run at a time.
#pragma once

#include <string>

#include "agent/server/queries/queries.h"
#include "core/base/limits.h"
#include "net/isolate/pool.h"

namespace agent::server {

// Takes the path of a database and a statement; see store/state/read/user_sql.h.
extern const net::isolate::Function kSqlFunction;

// Runs the statement on a file, and blocks until it ends. Errc::invalid if that takes longer than `allowed`.
core::Result<std::string> answer_sql_within(const std::string& path, const std::string& sql,
                                            core::Duration allowed);

class SqlQueries {
 public:
  // `driver` and `queries` outlive this.
  SqlQueries(net::uv::Loop& loop, ServerDriver& driver, Queries& queries)
      : driver_(driver),
        queries_(queries),
        pool_(loop, {.name = "sql",
                     .holds = "SQL statements",
                     .running_max = core::limits::kSqlRunningMax,
                     .waiting_max = core::limits::kSqlWaitingMax}) {}

  // Unless `stale`, the statement sees all writes that were acknowledged before. Waiting for its turn
  // counts towards `allowed`. Errc::busy: too many are waiting.
  void ask(std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done);

 private:
  void run(const std::string& sql, core::Duration allowed, net::uv::Done<std::string> done);

  ServerDriver& driver_;
  Queries& queries_;
  net::isolate::Pool pool_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

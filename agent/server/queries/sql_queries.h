// SPDX-License-Identifier: MPL-2.0
// Runs the SQL of operators on this server's database, one statement at a time. It has a thread of its own,
// so that a slow statement delays no other query.
#pragma once

#include <optional>
#include <string>

#include "agent/server/queries/queries.h"

namespace agent::server {

// Runs the statement on a file until the deadline, on the calling thread; see store/state/user_sql.h.
// Errc::invalid if `allowed` has passed since `begun`.
core::Result<std::string> answer_sql_within(const std::string& path, std::string_view sql,
                                            std::chrono::steady_clock::time_point begun,
                                            core::Duration allowed);

class SqlQueries {
 public:
  // `driver` and `queries` outlive this.
  SqlQueries(net::uv::Loop& loop, ServerDriver& driver, Queries& queries)
      : loop_(loop), driver_(driver), queries_(queries) {}

  // Unless `stale`, the statement sees all writes that were acknowledged before. Waiting for the thread
  // counts towards `allowed`. Errc::busy: too many are waiting.
  void ask(std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done);

 private:
  void run(const std::string& sql, core::Duration allowed, const net::uv::Done<std::string>& done);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Queries& queries_;
  std::optional<net::uv::Worker> worker_;  // started for the first statement
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

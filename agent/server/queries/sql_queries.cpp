// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/sql_queries.h"

#include <utility>

#include "agent/server/queries/sql_on_snapshot.h"
#include "core/base/limits.h"
#include "store/state/read/user_sql.h"

namespace agent::server {
namespace {

// The processor time ends the child even if its parent is stopped.
net::isolate::Limits sql_limits(core::Duration allowed) {
  return {.what = "the statement",
          .processor_time = allowed + std::chrono::seconds(1),
          .elapsed_time = allowed,
          .memory_bytes = core::limits::kSqlMemoryBytesMax};
}

net::isolate::Output run_sql(const net::isolate::Arguments& arguments) {
  const bool reports = arguments.size() > 2;  // for start_sql()
  auto rows = store::state::answer_sql(arguments.at(0), arguments.at(1), [reports] {
    if (reports) net::isolate::report_started();
  });
  if (rows.ok() || rows.error().code != core::Errc::too_large) return rows;
  return core::invalid("the statement exceeded its limit of " +
                       std::to_string(core::limits::kSqlMemoryBytesMax / core::limits::kMiB) +
                       " MiB of memory");
}

// The caller chose the statement and its time, so running out of that is the caller's mistake.
net::isolate::Output timeout_as_invalid(net::isolate::Output rows) {
  if (rows.ok() || rows.error().code != core::Errc::timeout) return rows;
  return core::invalid(rows.error().detail);
}

}  // namespace

const net::isolate::Function kSqlFunction{"sql", run_sql};

core::Result<std::string> answer_sql_within(const std::string& path, const std::string& sql,
                                            core::Duration allowed) {
  return timeout_as_invalid(net::isolate::run_spawned(sql_limits(allowed), net::isolate::kThisProgram,
                                                      kSqlFunction.name, {path, sql}));
}

core::Result<net::isolate::Started> start_sql(const std::string& path, const std::string& sql,
                                              core::Duration allowed, std::function<bool()> abandoned) {
  auto limits = sql_limits(allowed);
  limits.abandoned = std::move(abandoned);
  auto started = net::isolate::start_spawned(std::move(limits), net::isolate::kThisProgram, kSqlFunction.name,
                                             {path, sql, "report"});
  if (!started.ok()) return timeout_as_invalid(started.error()).error();
  return net::isolate::Started([wait = std::move(*started)] { return timeout_as_invalid(wait()); });
}

void SqlQueries::ask(std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done) {
  if (stale) return run(sql, allowed, std::move(done));
  queries_.confirm(lifetime_.guard([this, sql = std::move(sql), allowed, done = std::move(done)](
                                       const core::Result<core::server::QueryAnswer>& current) mutable {
    if (!current.ok()) return done(current.error());
    driver_.when_stored(lifetime_.guard(
        [this, sql = std::move(sql), allowed, done = std::move(done)](const core::Status& status) mutable {
          status.ok() ? run(sql, allowed, std::move(done)) : done(status.error());
        }));
  }));
}

void SqlQueries::run(const std::string& sql, core::Duration allowed, net::uv::Done<std::string> done) {
  pool_.spawn(sql_limits(allowed), net::isolate::kThisProgram, kSqlFunction, {driver_.state_path(), sql},
              [done = std::move(done)](net::isolate::Output rows) mutable {
                done(timeout_as_invalid(std::move(rows)));
              });
}

}  // namespace agent::server

// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/sql_queries.h"

#include <utility>

#include "store/state/user_sql.h"

namespace agent::server {

core::Result<std::string> answer_sql_within(const std::string& path, std::string_view sql,
                                            std::chrono::steady_clock::time_point begun,
                                            core::Duration allowed) {
  auto answer =
      store::state::answer_sql(path, sql, [=] { return std::chrono::steady_clock::now() - begun > allowed; });
  if (!answer.ok() && answer.error().code == core::Errc::timeout)
    return core::invalid("the statement did not end within " + core::format_duration(allowed));
  return answer;
}

void SqlQueries::ask(std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done) {
  if (stale) return run(sql, allowed, done);
  const auto stored =
      lifetime_.guard([this, sql = std::move(sql), allowed, done](const core::Status& status) {
        status.ok() ? run(sql, allowed, done) : done(status.error());
      });
  queries_.confirm(
      lifetime_.guard([this, stored, done](const core::Result<core::server::QueryAnswer>& current) {
        current.ok() ? driver_.when_stored(stored) : done(current.error());
      }));
}

void SqlQueries::run(const std::string& sql, core::Duration allowed, const net::uv::Done<std::string>& done) {
  constexpr std::size_t kWaitingMax = 8;
  if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "sql", .queue_max = kWaitingMax});
  const auto submitted =
      worker_->submit([path = driver_.state_path(), sql, begun = std::chrono::steady_clock::now(),
                       allowed] { return answer_sql_within(path, sql, begun, allowed); },
                      done);
  if (!submitted.ok()) done(core::Error{core::Errc::busy, "too many SQL statements are waiting"});
}

}  // namespace agent::server

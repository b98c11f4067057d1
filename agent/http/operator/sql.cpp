// SPDX-License-Identifier: MPL-2.0
// /v1/operator/sql: an operator's own question to the state database.
#include "agent/http/history.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/limits.h"

namespace agent::http {
namespace {

struct SqlBody {
  std::string query;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Query", &SqlBody::query);
  }
};

}  // namespace

core::Status operator_sql(const Call& call) {
  TRY(auto body, body_as<SqlBody>(call));
  const auto allowed = core::parse_duration(call.request().query.get("timeout").value_or("5s"));
  if (!allowed.ok() || *allowed <= core::Duration::zero() || *allowed > core::limits::kSqlTimeMax)
    return core::invalid("timeout must be a duration of at most " +
                         core::format_duration(core::limits::kSqlTimeMax));
  if (call.request().query.has("at")) {
    sql_of_the_past(call, std::move(body.query), *allowed);
    return core::ok_status();
  }
  const auto& sql = call.api().self.sql;
  if (!sql) return core::Error{core::Errc::unsupported, "this agent has no state database"};
  const bool stale = call.request().query.get("stale").value_or("false") != "false";
  sql(std::move(body.query), stale, *allowed, [call](core::Result<std::string> rows) {
    rows.ok() ? call.ok(std::move(*rows)) : call.fail(rows.error());
  });
  return core::ok_status();
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
#include "store/usage/traffic_table.h"

namespace store::usage {
namespace {

constexpr std::int64_t kSecond = core::Duration(std::chrono::seconds(1)).count();

core::Status add_to_row(Connection& db, std::size_t tier, const core::usage::RouteKey& route,
                        core::usage::TrafficPoint point) {
  const auto time = core::usage::interval_of(point.time.at, core::usage::kTiers[tier].interval).ns / kSecond;
  TRY(const auto stored, db.get_text("SELECT counts FROM traffic WHERE tier = ?1 AND time = ?2 AND namespace "
                                     "= ?3 AND job_id = ?4 AND url = ?5",
                                     tier, time, route.ns, route.job, route.url));
  TRY(const auto before, core::from_json<core::usage::Traffic>(stored.value_or("{}")));
  point.traffic.add(before);
  TRY(db.run("REPLACE INTO traffic VALUES (?1, ?2, ?3, ?4, ?5, ?6)", tier, time, route.ns, route.job,
             route.url, core::to_compact_json(point.traffic)));
  return core::ok_status();
}

}  // namespace

core::Status create_traffic_table(Connection& db) {
  return db.execute(
      "CREATE TABLE IF NOT EXISTS traffic (tier INTEGER NOT NULL, time INTEGER NOT NULL, namespace TEXT NOT "
      "NULL,"
      " job_id TEXT NOT NULL, url TEXT NOT NULL, counts TEXT NOT NULL, PRIMARY KEY (tier, time, namespace, "
      "job_id, url)) WITHOUT ROWID");
}

core::Status add_traffic(Connection& db, const std::vector<core::usage::RouteUsage>& routes) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
  for (const auto& one : routes)
    for (const auto& point : one.points)
      for (std::size_t tier = 0; tier < core::usage::kTiers.size(); ++tier)
        TRY(add_to_row(db, tier, one.route, point));
  return transaction.commit();
}

core::Status thin_traffic(Connection& db, std::size_t tier, std::int64_t oldest, std::int64_t newest) {
  TRY(db.run("DELETE FROM traffic WHERE tier = ?1 AND time NOT BETWEEN ?2 AND ?3", tier, oldest, newest));
  return core::ok_status();
}

core::Result<std::vector<core::usage::RouteUsage>> read_traffic(Connection& db,
                                                                const core::usage::Question& question) {
  const auto& range = question.range;
  TRY(auto rows,
      db.query("SELECT * FROM traffic WHERE tier = ?1 AND time BETWEEN ?2 AND ?3 AND ?4 IN (namespace, '*') "
               "AND ?5 IN (job_id, '')",
               range.tier, range.from.ns / kSecond, range.to.ns / kSecond, question.ns, question.job));
  for (std::vector<core::usage::RouteUsage> out;;) {
    TRY(const bool more, rows.step());
    if (!more || !question.alloc.empty()) return out;
    core::usage::RouteUsage row{
        {std::string(rows.text(2)), std::string(rows.text(3)), std::string(rows.text(4))}};
    TRY(row.traffic, core::from_json<core::usage::Traffic>(rows.text(5)));
    if (!question.job.empty())
      row.points = {{{core::usage::interval_of({rows.integer(1) * kSecond}, range.step)}, row.traffic}};
    merge_route(out, row);
  }
}

}  // namespace store::usage

// SPDX-License-Identifier: MPL-2.0
#include "store/usage/usage_db.h"

#include <utility>
#include "store/usage/traffic_table.h"

namespace store::usage {
namespace {

using core::WallTime;
using core::usage::kTiers;

constexpr std::int32_t kUsageApplicationId = 0x4e4d5553;  // "NMUS"
constexpr std::int32_t kUsageVersion = 1;
constexpr std::int64_t kNsPerSecond = 1'000'000'000;

// Rows are ordered by time and not by series, so that a write touches only a few pages.
constexpr const char* kUsageSchema =
    "CREATE TABLE series (id INTEGER PRIMARY KEY, alloc_id TEXT NOT NULL, task TEXT NOT NULL,"
    " namespace TEXT NOT NULL, job_id TEXT NOT NULL, parent_id TEXT NOT NULL, task_group TEXT NOT NULL,"
    " name TEXT NOT NULL, create_index INTEGER NOT NULL, cpu INTEGER NOT NULL, memory_mb INTEGER NOT NULL,"
    " memory_max_mb INTEGER NOT NULL, cores INTEGER NOT NULL, last_time INTEGER NOT NULL,"
    " UNIQUE (alloc_id, task));"
    "CREATE TABLE samples (tier INTEGER NOT NULL, time INTEGER NOT NULL, series INTEGER NOT NULL,"
    " ms INTEGER NOT NULL, cpu_mhz_ms INTEGER NOT NULL, memory_kib_ms INTEGER NOT NULL,"
    " memory_peak_kib INTEGER NOT NULL, throttled_ms INTEGER NOT NULL, oom_kills INTEGER NOT NULL,"
    " PRIMARY KEY (tier, time, series)) WITHOUT ROWID;";

std::int64_t seconds_of(WallTime time) { return time.ns / kNsPerSecond; }
std::int64_t interval_seconds(WallTime time, const core::usage::Tier& tier) {
  return seconds_of(core::usage::interval_of(time, tier.interval));
}

// `last_time` is that of a row of the coarsest tier, so a series is seldom written.
core::Result<std::int64_t> series_id(Connection& db, const core::usage::Sample& sample) {
  const auto& [alloc, task, ns, job, parent, group, name, index, size] = sample.series;
  const auto time = interval_seconds(sample.time, kTiers.back());
  TRY(const auto id, db.get_integer("SELECT id FROM series WHERE alloc_id = ?1 AND task = ?2", alloc, task));
  if (id) {
    TRY(db.run("UPDATE series SET last_time = ?2 WHERE id = ?1 AND last_time < ?2", *id, time));
    return *id;
  }
  TRY(db.run("INSERT INTO series VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13)",
             alloc, task, ns, job, parent, group, name, index, size.cpu, size.memory_mb, size.memory_max_mb,
             size.cores, time));
  return db.last_insert_rowid();
}

core::Status add_sample(Connection& db, const core::usage::Sample& sample) {
  TRY(const auto series, series_id(db, sample));
  const auto& sums = sample.sums;
  for (std::size_t tier = 0; tier < kTiers.size(); ++tier)
    TRY(db.run(
        "INSERT INTO samples VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9) ON CONFLICT (tier, time, series) DO"
        " UPDATE SET ms = ms + ?4, cpu_mhz_ms = cpu_mhz_ms + ?5, memory_kib_ms = memory_kib_ms + ?6,"
        " memory_peak_kib = max(memory_peak_kib, ?7), throttled_ms = throttled_ms + ?8,"
        " oom_kills = oom_kills + ?9",
        tier, interval_seconds(sample.time, kTiers[tier]), series, sums.ms, sums.cpu_mhz_ms,
        sums.memory_kib_ms, sums.memory_peak_kib, sums.throttled_ms, sums.oom_kills));
  return core::ok_status();
}

// Keeps of each tier the given percentage of its usual time. Rows far ahead come from a wrong clock.
core::Status thin(Connection& db, WallTime now, int percent) {
  std::int64_t oldest = 0;
  for (std::size_t tier = 0; tier < kTiers.size(); ++tier) {
    oldest = interval_seconds(now + -(kTiers[tier].kept / 100 * percent), kTiers[tier]);
    TRY(db.run("DELETE FROM samples WHERE tier = ?1 AND time < ?2", tier, oldest));
    TRY(db.run("DELETE FROM samples WHERE tier = ?1 AND time > ?2", tier,
               seconds_of(now + core::limits::kUsageKept)));
    TRY(thin_traffic(db, tier, oldest, seconds_of(now + core::limits::kUsageKept)));
  }
  TRY(db.run("DELETE FROM series WHERE last_time < ?1", oldest));
  return core::ok_status();
}

core::Result<std::uint64_t> used_bytes(Connection& db) {
  TRY(const auto bytes, db.get_integer("SELECT (page_count - freelist_count) * page_size"
                                       " FROM pragma_page_count, pragma_freelist_count, pragma_page_size"));
  return static_cast<std::uint64_t>(bytes.value_or(0));
}

core::Status read_series(Connection& db, WallTime from, core::usage::Summary& summary) {
  TRY(auto rows,
      db.query("SELECT * FROM series WHERE last_time >= ?1", interval_seconds(from, kTiers.back())));
  const auto text = [&](int column) { return std::string(rows.text(column)); };
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return core::ok_status();
    summary.add_series(rows.integer(0),
                       {text(1),
                        text(2),
                        text(3),
                        text(4),
                        text(5),
                        text(6),
                        text(7),
                        rows.unsigned_integer(8),
                        {rows.integer(9), rows.integer(10), rows.integer(11), rows.integer(12)}});
  }
}

core::Result<core::usage::Report> read_report(Connection& db, const core::usage::Question& question) {
  const auto& range = question.range;
  core::usage::Summary summary(question);
  TRY(read_series(db, range.from, summary));
  TRY(auto rows, db.query("SELECT * FROM samples WHERE tier = ?1 AND time BETWEEN ?2 AND ?3 ORDER BY time",
                          range.tier, seconds_of(range.from), seconds_of(range.to)));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return summary.take();
    const auto time = rows.integer(1);
    if (time < seconds_of(range.from) || time > seconds_of(range.to))
      return core::Error{core::Errc::corrupt, db.path() + ": the samples are out of order"};
    summary.add_row(rows.integer(2), {time * kNsPerSecond},
                    {rows.integer(3), rows.integer(4), rows.integer(5), rows.integer(6), rows.integer(7),
                     rows.integer(8)});
  }
}

}  // namespace

core::Status UsageDb::open() {
  if (db_) return core::ok_status();
  TRY(auto db, Connection::open(path_, {.application_id = kUsageApplicationId,
                                        .busy_timeout = std::chrono::seconds(1),
                                        .cache_kib = 256,
                                        .checkpoint_pages = 200}));
  TRY(const auto version, db.user_version());
  if (version == 0) {
    TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
    TRY(db.execute(kUsageSchema));
    TRY(db.set_user_version(kUsageVersion));
    TRY(transaction.commit());
  } else if (version != kUsageVersion) {
    return core::Error{core::Errc::corrupt, path_ + ": unknown schema version " + std::to_string(version)};
  }
  TRY(create_traffic_table(db));
  db_.emplace(std::move(db));
  return core::ok_status();
}

// Errc::invalid and Errc::conflict mean that the tables are not ours.
template <class Work>
auto UsageDb::with_file(Work work) {
  using Outcome = decltype(work());
  const auto attempt = [&]() -> Outcome {
    TRY(open());
    return work();
  };
  auto outcome = attempt();
  if (outcome.ok()) return outcome;
  db_.reset();
  const auto code = outcome.error().code;
  if (code != core::Errc::corrupt && code != core::Errc::invalid && code != core::Errc::conflict)
    return outcome;
  loss_ = outcome.error();
  for (const auto* suffix : {"-wal", "-shm", ""}) (void)env_.remove(path_ + suffix);
  return attempt();
}

core::Status UsageDb::store_samples(const std::vector<core::usage::Sample>& samples, WallTime now) {
  auto& db = *db_;
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::write));
  if (std::chrono::abs(now - thinned_at_) >= kTiers[1].interval) {
    TRY(thin(db, now, 100));
    thinned_at_ = now;
  }
  for (int percent = 90;; percent -= 10) {
    TRY(const auto used, used_bytes(db));
    if (used < bytes_max_) break;
    if (percent < 0) return transaction.commit();  // the current intervals alone fill it
    TRY(thin(db, now, percent));
  }
  for (const auto& sample : samples) TRY(add_sample(db, sample));
  return transaction.commit();
}

core::Status UsageDb::write(const std::vector<core::usage::Sample>& samples, WallTime now) {
  return with_file([&] { return store_samples(samples, now); });
}

core::Result<core::usage::Report> UsageDb::read(const core::usage::Question& question) {
  return with_file([&]() -> core::Result<core::usage::Report> {
    TRY(auto report,
        question.only_routes ? core::usage::empty_report(question.range) : read_report(*db_, question));
    TRY(report.routes, read_traffic(*db_, question));
    return report;
  });
}

core::Status UsageDb::write_traffic(const std::vector<core::usage::RouteUsage>& routes) {
  return with_file([&] { return add_traffic(*db_, routes); });
}

}  // namespace store::usage

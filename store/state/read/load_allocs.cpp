// SPDX-License-Identifier: MPL-2.0
// Loads all allocations. They are most of a large state, and each can be decoded on its own. So two threads,
// each with its own connection, decode the next part of the table, of which the cluster then makes its small
// records. The row of an ended allocation is only checked against its digest, if it can stay in the file.
// Nothing writes meanwhile, and the result does not depend on which thread did what.
#include <array>
#include <atomic>
#include <functional>
#include <limits>
#include <optional>

#include "store/by_two.h"
#include "store/state/read/reader.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

// With fewer rows than this, starting a second thread takes longer than it saves.
constexpr std::int64_t kAloneMax = 20'000;
// Decoded rows take ten times the memory of their records, so only this many are held at a time.
constexpr std::int64_t kRowsAtOnce = 2048;

void do_by_two(const std::vector<std::function<void()>>& works) {
  std::atomic<std::size_t> next = 0;
  const auto take = [&] {
    for (auto i = next++; i < works.size(); i = next++) works[i]();
  };
  by_two(take, take);
}

// Rows that were read, sorted by `seq`. The allocations have no job yet.
using AllocRows = std::vector<AllocReader::Read>;

using SeqRange = std::pair<std::int64_t, std::int64_t>;  // both ends are included

std::string select_allocs(std::string_view condition) {
  return "SELECT " + alloc_columns() + " FROM alloc a LEFT JOIN alloc_doc d ON d.alloc = a.seq WHERE " +
         std::string(condition);
}

Status read_rows(Connection& db, AllocReader& reader, SeqRange range, bool outline_ended, AllocRows& out) {
  out.clear();
  TRY(auto rows,
      db.query(select_allocs("a.seq BETWEEN ?1 AND ?2 ORDER BY a.seq"), range.first, range.second));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return core::ok_status();
    TRY(auto read, reader.read(rows, outline_ended));
    out.push_back(std::move(read));
  }
}

// Divides the table into parts of at most kRowsAtOnce rows, as ranges of `seq`.
Result<std::vector<SeqRange>> parts_of_table(Connection& db) {
  constexpr auto kLast = std::numeric_limits<std::int64_t>::max();
  std::vector<SeqRange> out;
  for (auto from = std::numeric_limits<std::int64_t>::min();;) {
    TRY(const auto first, db.get_integer("SELECT seq FROM alloc WHERE seq >= ?1 ORDER BY seq LIMIT 1", from));
    if (!first) return out;
    if (*first < from) return Error{Errc::corrupt, db.path() + ": the rows of table alloc are out of order"};
    out.emplace_back(*first, *first > kLast - kRowsAtOnce ? kLast : *first + kRowsAtOnce - 1);
    if (out.back().second == kLast) return out;
    from = out.back().second + 1;
  }
}

// The job version that an allocation was placed from; reads it from the file if it is not in memory.
Result<model::JobPtr> find_version(Connection& db, Books& books, const model::JobKey& job,
                                   Index job_modify_index) {
  const auto book = books.jobs.find(job);
  auto* const version = book == books.jobs.end() ? nullptr : book->second.version(job_modify_index);
  if (version == nullptr)
    return Error{Errc::corrupt, db.path() + ": an allocation of job " + job.id.text +
                                    " refers to a job version that is not stored"};
  if (!version->body) {
    TRY(version->body, load_version(db, job, job_modify_index));
  }
  return version->body;
}

// Replaces an outline by the whole allocation.
Status read_whole(Connection& db, model::Allocation& alloc) {
  static const auto kSql = select_allocs("a.id = ?1");
  TRY(auto row, db.query(kSql, alloc.id.text));
  TRY(const bool found, row.step());
  if (!found) return Error{Errc::corrupt, db.path() + ": an index lacks allocation " + alloc.id.text};
  TRY(auto read, AllocReader().read(row));
  read.alloc.job = alloc.job;
  alloc = std::move(read.alloc);
  return core::ok_status();
}

Status add_rows(Connection& db, AllocRows& rows, model::Cluster& cluster, Books& books) {
  const model::Allocation* last = nullptr;
  JobBook* book = nullptr;
  for (auto& row : rows) {
    auto& alloc = row.alloc;
    if (last != nullptr && last->job->job_modify_index == row.job_modify_index &&
        last->job_id == alloc.job_id && last->ns == alloc.ns) {
      alloc.job = last->job;
    } else {
      TRY(alloc.job, find_version(db, books, alloc.job_key(), row.job_modify_index));
      book = &books.jobs.at(alloc.job_key());
    }
    book->count(row.job_modify_index, 1, alloc.terminal() ? 0 : 1);
    last = &alloc;
    if (!row.whole) {
      if (cluster.load_ended(alloc)) continue;
      TRY(read_whole(db, alloc));
    }
    cluster.load(alloc);
  }
  return core::ok_status();
}

}  // namespace

Status load_allocs(Connection& db, model::Cluster& cluster, Books& books) {
  TRY(const auto parts, parts_of_table(db));
  const bool many = std::ssize(parts) * kRowsAtOnce > kAloneMax;
  std::optional<Connection> apart;
  if (many && db.path() != ":memory:") {
    TRY(apart, open_reader(db.path()));
  }
  std::array<AllocReader, 2> readers;
  std::array<AllocRows, 2> rows;
  for (std::size_t next = 0; next < parts.size();) {
    std::array<Status, 2> outcomes{core::ok_status(), core::ok_status()};
    const auto read = [&](std::size_t i, Connection& from) {
      outcomes[i] = read_rows(from, readers[i], parts[next + i], cluster.has_disk(), rows[i]);
    };
    const std::size_t count = apart && next + 1 < parts.size() ? 2 : 1;
    if (count == 2)
      by_two([&] { read(0, db); }, [&] { read(1, *apart); });
    else
      read(0, db);
    for (std::size_t i = 0; i < count; ++i) {
      TRY(outcomes[i]);
      TRY(add_rows(db, rows[i], cluster, books));
    }
    next += count;
  }
  RowSum sum, documents;
  for (const auto& reader : readers) {
    sum.add(reader.sum());
    documents.add(reader.documents());
  }
  TRY(check_sum(db, kAllocTable, sum));
  TRY(check_sum(db, kAllocDocTable, documents));
  cluster.end_loading(many ? do_by_two : model::Cluster::one_by_one);
  return core::ok_status();
}

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
// Converts objects to rows and back. There is one file for each kind of object, with both directions in it.
#pragma once

#include <string>
#include <string_view>

#include "core/base/limits.h"
#include "core/model/cluster/cluster.h"
#include "store/sqlite.h"
#include "store/state/books.h"
#include "store/state/tables/row_writer.h"
#include "store/state/tables/table_sql.h"
#include "store/state/writes.h"

namespace store::state {

using core::Result;
using core::Status;

// REQUIRES: in a transaction.
Status write_rows(Connection& db, const Writes& writes);
// Fills an empty cluster and empty books. Errc::corrupt if rows are damaged or contradict each other.
Status load_rows(Connection& db, model::Cluster& cluster, Books& books);
// Calls `each` for every row that the query returns, after checking its digest. `rows` must select the whole
// table: missing or additional rows are also Errc::corrupt.
template <class Table, class Each>
Status load_table(Connection& db, const Table& table, Query rows, Each&& each) {
  RowSum found;
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return check_sum(db, table, found);
    TRY(const auto row, read_row(table, rows));
    found.add(row.digest);
    TRY(each(row));
  }
}
// The same for all rows, sorted by the first key column.
template <class Table, class Each>
Status load_table(Connection& db, const Table& table, Each&& each) {
  TRY(auto rows, db.query(select_sql(table) + " ORDER BY " + std::string(table.columns.front().name)));
  return load_table(db, table, std::move(rows), std::forward<Each>(each));
}
// Collects what the load_*() functions read and passes it to the cluster, a few thousand objects at a time.
class Loaded {
 public:
  explicit Loaded(model::Cluster& cluster) : cluster_(cluster) {}
  ~Loaded() { flush(); }
  Loaded(const Loaded&) = delete;
  void add(Index index, model::Fact fact) {
    changes_.push_back({index, std::move(fact)});
    if (changes_.size() == kAtOnce) flush();
  }

 private:
  static constexpr std::size_t kAtOnce = 4096;
  void flush() {
    cluster_.apply(changes_);
    changes_.clear();
  }
  model::Cluster& cluster_;
  std::vector<model::Change> changes_;
};

// meta.cpp
Status write_position(RowWriter& rows, const Position& position);
Status write_peers(RowWriter& rows, const raft::Configuration& configuration);
Status write_meta(Connection& db, const Writes& writes);
Status load_meta(Connection& db, Books& books);
Result<Position> load_position(Connection& db);

// node.cpp
Status write_node(RowWriter& rows, const core::NodeId& id, const Dirty::NodeMark& mark);
Status load_nodes(Connection& db, model::Cluster& cluster);
// One node by its id, decoded; null if there is none.
Result<model::NodePtr> load_node(Connection& db, std::string_view id);

// job.cpp
Status write_job(RowWriter& rows, const JobWrites& job);
Status load_jobs(Connection& db, model::Cluster& cluster, Books& books);
Result<model::JobPtr> load_version(Connection& db, const model::JobKey& job, Index job_modify_index);
// The JSON of the version's submission; empty if it has none, or has no row yet.
Result<std::string> load_submission(Connection& db, const model::JobKey& job, Index job_modify_index);
// The job as it was when this version was current.
Result<model::Job> read_job(const VersionRow& row);

// eval.cpp
Status write_eval(RowWriter& rows, const core::EvalId& id, const Dirty::EvalMark& mark);
Status load_evals(Connection& db, model::Cluster& cluster, Books& books);

// alloc.cpp
Status write_alloc(RowWriter& rows, const core::AllocId& id, const Dirty::AllocMark& mark);
Status load_allocs(Connection& db, model::Cluster& cluster, Books& books);
// The columns of `alloc` and `alloc_doc` (with aliases a and d) that AllocReader expects.
std::string alloc_columns();
// Decodes allocations from consecutive rows. What a row has in common with the previous one is decoded only
// once.
class AllocReader {
 public:
  struct Read {
    model::Allocation alloc;  // without its job
    Index job_modify_index;   // the job version it was placed from
    std::string_view job_type;
    bool whole = true;  // false: an outline for Cluster::load_ended()
  };
  // Errc::corrupt if a row is damaged or cannot be decoded. With `outline_ended`, it decodes no JSON of an
  // allocation that has ended.
  Result<Read> read(const Query& query, bool outline_ended = false);
  // Sums over the rows read so far.
  const RowSum& sum() const { return sum_; }
  const RowSum& documents() const { return documents_; }

 private:
  struct Placed {
    model::Shared<std::map<std::string, model::Resources>> tasks;
    model::Shared<model::Resources> shared;
    model::Shared<model::Holdings> held;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Tasks", &Placed::tasks);
      visit("Shared", &Placed::shared);
      visit("Held", &Placed::held);
    }
  };
  Status read_doc(std::string_view doc, model::Allocation& out);

  // Neighbouring allocations mostly have the same resources, so their documents begin with the same text.
  // That text and its decoded value are kept from the previous row.
  std::string before_metrics_;
  model::Shared<core::DeploymentId> deployment_;
  Placed placed_;
  RowSum sum_, documents_;
};

// deployment.cpp
Status write_deployment(RowWriter& rows, const core::DeploymentId& id, const Dirty::DeploymentMark& mark);
Status load_deployments(Connection& db, model::Cluster& cluster);

// service.cpp
Status write_service(RowWriter& rows, const std::string& id, const Dirty::ServiceMark& mark);
Result<model::ServiceRegistration> read_service(const ServiceRow& row);
Status load_services(Connection& db, model::Cluster& cluster);

// record.cpp
Status write_record(RowWriter& rows, const model::RecordKey& key, const Dirty::RecordMark& mark);
Result<model::Record> read_record(const RecordRow& row);
Status load_records(Connection& db, model::Cluster& cluster);

// variable.cpp
Status write_variable(RowWriter& rows, const model::VariableKey& key, const Dirty::VariableMark& mark);
Status write_root_key(RowWriter& rows, const std::string& id, const Dirty::RootKeyMark& mark);
Result<model::Variable> read_variable(const VariableRow& row);
// Loads the root keys too.
Status load_variables(Connection& db, model::Cluster& cluster);

// request.cpp
Status write_requests(RowWriter& rows, const Dirty& dirty);
Status load_requests(Connection& db, model::Cluster& cluster, Books& books);

// Parse an enum word or a JSON document from a column. Errc::corrupt if that fails.
template <class E>
Status read_word(std::string_view text, E& out) {
  const auto found = core::from_word<E>(text);
  if (!found) return core::Error{core::Errc::corrupt, "unknown word \"" + std::string(text) + "\""};
  out = *found;
  return core::ok_status();
}
template <class T>
Status read_json(std::string_view text, T& out) {
  if (text.empty()) return core::ok_status();
  const auto document = core::json::parse(text, {.bytes = core::limits::kEventBytesMax});
  if (!document.ok()) return core::Error{core::Errc::corrupt, document.error().detail};
  using core::decode;
  auto status = decode(document->root(), out);
  if (!status.ok()) return core::Error{core::Errc::corrupt, status.error().detail};
  return core::ok_status();
}
// The JSON of `value` if `there`, else nothing, which is stored as NULL.
template <class T>
std::optional<std::string> json_if(bool there, const T& value) {
  if (!there) return std::nullopt;
  return core::to_json(value);
}

}  // namespace store::state

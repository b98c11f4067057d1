// SPDX-License-Identifier: MPL-2.0
// Allocations. Lists are built from columns. A full object is decoded and encoded again: its resources appear
// in three forms, which would take more space to store than time to compute.
#include "core/base/json_members.h"
#include "core/model/alloc/alloc.h"
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

std::string stub_columns() { return "SELECT " + columns(kAllocTable, "a") + " FROM alloc a"; }

constexpr std::string_view kNoTransition =
    R"({"Migrate":null,"Reschedule":null,"ForceReschedule":null,"NoShutdownDelay":null,"Elsewhere":null})";

// With the members that a row has only when they are set.
std::string whole_transition(std::string_view stored) {
  if (stored.find(R"("Surge":)") != stored.npos) return std::string(stored);
  return std::string(stored.substr(0, stored.size() - 1)) + R"(,"Surge":null,"Prefetch":null})";
}

void append_stub(std::string& out, const AllocRow& row, bool task_states) {
  core::json::Writer w;
  core::JsonMembers(w)
      .text("ID", row.id)
      .text("EvalID", row.eval_id)
      .text("Name", row.name)
      .text("Namespace", row.ns)
      .text("NodeID", row.node_id)
      .text("NodeName", row.node_name)
      .text("JobID", row.job_id)
      .text("JobType", row.job_type)
      .add("JobVersion", row.job_version)
      .text("TaskGroup", row.task_group)
      .text("DesiredStatus", row.desired_status)
      .text("DesiredDescription", row.desired_description)
      .raw("DesiredTransition", whole_transition(row.desired_transition.value_or(kNoTransition)))
      .text("ClientStatus", row.client_status)
      .text("ClientDescription", row.client_description)
      .raw("TaskStates", task_states ? row.task_states.value_or("") : Text())
      .raw("DeploymentStatus", row.health.value_or(""))
      .text("FollowupEvalID", row.followup_eval)
      .text("NextAllocation", row.next_allocation)
      .raw("RescheduleTracker", row.reschedule.value_or(""))
      .raw("PreemptedAllocations", row.preempted.value_or(""))
      .text("PreemptedByAllocation", row.preempted_by)
      .add("CreateIndex", row.create_index)
      .add("ModifyIndex", row.modify_index)
      .add("CreateTime", row.create_time)
      .add("ModifyTime", row.modify_time);
  out += w.view();
}

// The functions below take `open`, a function from the text "SELECT ... FROM alloc a" to a Result<Query>. It
// adds the condition.
std::string full_columns() {
  return "SELECT " + alloc_columns() + " FROM alloc a JOIN alloc_doc d ON d.alloc = a.seq";
}

// The end of a statement whose parameters from `first` on are the range. "+" keeps SQLite from choosing the
// index of ids over that of the condition before.
std::string page_of(const Range& range, int first) {
  return " AND +a.id >= ?" + std::to_string(first) + " AND +a.id < ?" + std::to_string(first + 1) +
         " ORDER BY a.id" + range.order;
}

Result<AllocReader::Read> read_with_job(const Query& row, AllocReader& allocs, EmbeddedJobs& jobs) {
  TRY(auto read, allocs.read(row));
  TRY(read.alloc.job, jobs.job(read.alloc.job_key(), read.job_modify_index));
  return read;
}

struct FullAlloc {
  std::string json;
  Index modify_index;
};
Result<FullAlloc> read_full(const Query& row, AllocReader& allocs, EmbeddedJobs& jobs) {
  TRY(const auto read, read_with_job(row, allocs, jobs));
  TRY(const auto job, jobs.json(read.alloc.job_key(), read.job_modify_index));
  return FullAlloc{model::alloc_to_api(read.alloc, job), read.alloc.modify_index};
}

// For lists with members that have no column, or with a filter on such members: decodes each allocation.
template <class Open>
Status append_whole(Connection& db, const ListOptions& options, const Chosen& chosen, const Open& open,
                    Page& page) {
  AllocReader allocs;
  EmbeddedJobs jobs(db);
  TRY(auto rows, open(full_columns()));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(auto read, read_with_job(rows, allocs, jobs));
    TRY(const bool wanted, chosen.has(read.alloc));
    if (!wanted) continue;
    if (!page.begin_item(rows.text(0))) break;
    page.out() += model::alloc_stub_to_api(read.alloc, read.job_type, options.resources, options.task_states);
  }
  return core::ok_status();
}

template <class Open>
Status append_stubs(Connection& db, const ListOptions& options, const Open& open, Page& page) {
  TRY(const auto chosen, Chosen::by(options));
  if (options.resources || !chosen.all()) return append_whole(db, options, chosen, open, page);
  TRY(auto rows, open(stub_columns()));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more || !page.begin_item(rows.text(0))) break;
    TRY(const auto row, read_row(kAllocTable, rows));
    append_stub(page.out(), row, options.task_states);
  }
  return core::ok_status();
}

}  // namespace

Result<Answer> list_allocs(Connection& db, const ListOptions& options) {
  TRY(const auto prefix, uuid_prefix("alloc", options.prefix));
  const auto range = range_of(prefix, options);
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::allocs));
  Page page(options.per_page);
  const auto open = [&](const std::string& from) {
    return db.query(from +
                        " WHERE a.id >= ?1 AND a.id < ?2 AND (?3 = '*' OR a.namespace = ?3) ORDER BY a.id" +
                        range.order,
                    range.from, range.below, options.ns);
  };
  TRY(append_stubs(db, options, open, page));
  return std::move(page).finish(index);
}

Result<Answer> list_job_allocs(Connection& db, const model::JobKey& job, bool all,
                               const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  std::int64_t since = 0;
  if (!all) {
    TRY(const auto born,
        db.get_integer("SELECT create_index FROM job WHERE namespace = ?1 AND id = ?2", job.ns, job.id.text));
    since = born.value_or(0);
  }
  TRY(const auto index, table_index(db, Table::allocs));
  const auto range = range_of("", options);
  Page page(options.per_page);
  const auto open = [&](const std::string& from) {
    return db.query(
        from + " WHERE a.namespace = ?1 AND a.job_id = ?2 AND a.create_index >= ?3" + page_of(range, 4),
        job.ns, job.id.text, since, range.from, range.below);
  };
  TRY(append_stubs(db, options, open, page));
  if (options.shape == Shape::v0_1_2) TRY(append_failed(db, job, page));
  return std::move(page).finish(index);
}

Result<Answer> list_eval_allocs(Connection& db, const core::EvalId& id, const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::allocs));
  const auto range = range_of("", options);
  Page page(options.per_page);
  const auto open = [&](const std::string& from) {
    return db.query(from + " WHERE a.eval_id = ?1" + page_of(range, 2), id.text, range.from, range.below);
  };
  TRY(append_stubs(db, options, open, page));
  if (options.shape == Shape::v0_1_2) TRY(append_failed(db, id, page));
  return std::move(page).finish(index);
}

// Selects by the deployment's job, because that column has an index.
Result<Answer> list_deployment_allocs(Connection& db, const core::DeploymentId& id,
                                      const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::allocs));
  const auto range = range_of("", options);
  Page page(options.per_page);
  const auto open = [&](const std::string& from) {
    return db.query(
        from +
            " JOIN deployment o ON a.namespace = o.namespace AND a.job_id = o.job_id WHERE o.id = ?1 AND "
            "a.deployment_id = ?1" +
            page_of(range, 2),
        id.text, range.from, range.below);
  };
  TRY(append_stubs(db, options, open, page));
  return std::move(page).finish(index);
}

// The index is that of all allocations on the node, so that a blocking query sees one leave the filter.
Result<Answer> list_node_allocs(Connection& db, const core::NodeId& id, const ListOptions& options) {
  const auto range = range_of("", options);
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto last, db.get_integer("SELECT max(modify_index) FROM alloc WHERE node_id = ?1", id.text));
  Index newest{static_cast<std::uint64_t>(last.value_or(0))};
  if (newest == Index{}) {
    TRY(newest, table_index(db, Table::allocs));
  }
  AllocReader allocs;
  EmbeddedJobs jobs(db);
  Page page(options.per_page);
  // Only the ids are sorted: each page would otherwise copy the documents of all later pages.
  TRY(auto ids, db.query("SELECT a.id FROM alloc a WHERE a.node_id = ?1" + page_of(range, 2), id.text,
                         range.from, range.below));
  const auto by_id = full_columns() + " WHERE a.id = ?1";
  for (;;) {
    TRY(const bool more, ids.step());
    if (!more) break;
    const std::string alloc(ids.text(0));
    TRY(auto rows, db.query(by_id, alloc));
    TRY(const bool found, rows.step());
    if (!found) continue;
    TRY(const auto read, read_with_job(rows, allocs, jobs));
    TRY(const bool wanted, chosen.has(read.alloc));
    if (!wanted) continue;
    if (!page.begin_item(rows.text(0))) break;
    TRY(const auto job, jobs.json(read.alloc.job_key(), read.job_modify_index));
    page.out() += model::alloc_to_api(read.alloc, job);
  }
  return shaped(std::move(page).finish(newest), options.shape);
}

Result<Answer> get_alloc(Connection& db, const core::AllocId& id, Shape shape) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  AllocReader allocs;
  EmbeddedJobs jobs(db);
  {
    TRY(auto row, db.query(full_columns() + " WHERE a.id = ?1", id.text));
    TRY(const bool found, row.step());
    if (found) {
      TRY(auto alloc, read_full(row, allocs, jobs));
      return shaped({.json = std::move(alloc.json), .index = alloc.modify_index}, shape);
    }
  }
  TRY(auto failed, get_failed(db, id));
  if (failed.found) return failed;
  TRY(const auto index, table_index(db, Table::allocs));
  return missing(index);
}

}  // namespace store::state

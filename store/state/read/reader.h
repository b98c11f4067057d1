// SPDX-License-Identifier: MPL-2.0
// Answers HTTP API queries from state.db. Each reader thread has its own connection; the write-ahead log
// gives each a consistent state while the applier continues. Most JSON is assembled from stored JSON; only a
// few answers need decoded objects.
//
// A list is a JSON array sorted by id (jobs: by namespace and id; versions: newest first), "[]" if it is
// empty. For an object that does not exist, found is false and json is empty, but the index is set, so that a
// client can wait for it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/alloc/job_summary.h"
#include "core/model/job/job.h"
#include "core/model/shape.h"
#include "core/model/view.h"
#include "core/raft/types.h"
#include "core/server/queries/query.h"
#include "store/sqlite.h"

namespace store::state {

enum class Table : std::uint8_t;  // store/state/books.h

struct Answer {
  std::string json{};
  core::Index index{};  // for X-Nomad-Index; at least 1
  bool found = true;
  std::string next_token{};  // token of the next page; empty on the last one
};

struct ListOptions {
  std::string prefix{};
  std::string ns = "default";   // "*": all namespaces
  std::size_t per_page = 0;     // 0: no paging
  std::string next_token{};     // next_token of the previous page
  std::string filter{};         // expression for core/filter; empty: all objects
  bool reverse = false;         // in descending order
  bool os = false;              // of nodes: add the name of the operating system to stubs
  bool resources = false;       // nodes, allocations: include resources; jobs: metadata
  bool task_states = true;      // allocations: include task states
  std::string job{}, status{};  // evaluations: only those of this job or status
  core::model::Shape shape = core::model::Shape::current;  // v0_1_2: lists failed placements as allocations
};

// Opens state.db, or a snapshot of it, read-only.
core::Result<Connection> open_reader(const std::string& path);
// The position in the log of the state that this connection would read now.
core::Result<core::raft::SnapshotMeta> read_meta(Connection& db);
// The index of the newest change. It differs from the log's index after a snapshot was restored
// (store/state/books.h).
core::Result<core::Index> read_index(Connection& db);

// The index at which the table last changed: X-Nomad-Index of a list of its objects.
core::Result<core::Index> last_index(Connection& db, Table table);

// A prefix that cannot begin a UUID is refused with Errc::rejected and Nomad's message.
core::Result<Answer> list_nodes(Connection& db, const ListOptions& options);
core::Result<Answer> get_node(Connection& db, const core::NodeId& id, core::model::Shape shape = {});
// Full allocations, each with its job in the version it was placed from.
core::Result<Answer> list_node_allocs(Connection& db, const core::NodeId& id,
                                      const ListOptions& options = {});

core::Result<Answer> list_jobs(Connection& db, const ListOptions& options);
core::Result<Answer> get_job(Connection& db, const core::model::JobKey& job, core::model::Shape shape = {});
core::Result<Answer> list_job_versions(Connection& db, const core::model::JobKey& job,
                                       const ListOptions& options = {});
// The text that a version of the job was written in.
core::Result<Answer> get_job_submission(Connection& db, const core::model::JobKey& job,
                                        std::uint64_t version);
core::Result<Answer> get_job_summary(Connection& db, const core::model::JobKey& job);
// `all`: also allocations of an earlier, purged job with the same id.
core::Result<Answer> list_job_allocs(Connection& db, const core::model::JobKey& job, bool all,
                                     const ListOptions& options = {});
core::Result<Answer> list_job_evals(Connection& db, const core::model::JobKey& job,
                                    const ListOptions& options = {});

core::Result<Answer> list_allocs(Connection& db, const ListOptions& options);
// v0.1.2 clients are shown failed placements as allocations, under made-up ids. Such an id works here too.
core::Result<Answer> get_alloc(Connection& db, const core::AllocId& id, core::model::Shape shape = {});

core::Result<Answer> list_evals(Connection& db, const ListOptions& options);
core::Result<Answer> get_eval(Connection& db, const core::EvalId& id, core::model::Shape shape = {});
core::Result<Answer> list_eval_allocs(Connection& db, const core::EvalId& id,
                                      const ListOptions& options = {});

// Service names with the tags of all their instances, by namespace.
core::Result<Answer> list_services(Connection& db, const ListOptions& options);
// Each service of all namespaces with its number of instances and their highest modify index. Every change of
// its instances changes one of the two.
core::Result<Answer> list_service_versions(Connection& db);

// Records: objects that operators set by name. Sorted by name; documents include the indexes.
core::Result<Answer> list_records(Connection& db, core::model::RecordKind kind, const ListOptions& options);
core::Result<Answer> get_record(Connection& db, const core::model::RecordKey& key);

// Variables without their items.
core::Result<Answer> list_variables(Connection& db, const ListOptions& options);
// One variable as stored, with its encrypted items (StoredVariable).
core::Result<Answer> get_variable(Connection& db, const core::model::VariableKey& key);

// Job counts for telemetry.
struct JobCounts {
  std::map<core::model::JobStatus, std::size_t> by_status{};  // of all jobs
  std::vector<core::model::JobSummary> jobs{};                // the first `jobs_max` by namespace and id
  core::Index index{};                                        // of the last change to any of these numbers
};
// Returns nothing if the index is still `known`.
core::Result<std::optional<JobCounts>> count_jobs(Connection& db, core::Index known, std::size_t jobs_max);

core::Result<Answer> list_deployments(Connection& db, const ListOptions& options);
core::Result<Answer> get_deployment(Connection& db, const core::DeploymentId& id);
core::Result<Answer> list_deployment_allocs(Connection& db, const core::DeploymentId& id,
                                            const ListOptions& options = {});
// Without `all`: only deployments of the currently registered job, not of an earlier one with the same id.
core::Result<Answer> list_job_deployments(Connection& db, const core::model::JobKey& job, bool all,
                                          const ListOptions& options = {});
// The JSON is "null" if there is none.
core::Result<Answer> latest_deployment(Connection& db, const core::model::JobKey& job);

// Calls the function that answers the query. Errc::unsupported: its kind is not read from the database.
core::Result<Answer> answer(Connection& db, const core::server::Query& query);

}  // namespace store::state

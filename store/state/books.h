// SPDX-License-Identifier: MPL-2.0
// Bookkeeping of the state machine besides the objects themselves: its position in the log, the versions of
// each job and the allocations that still need them, and counters, so that a change does not have to go
// through all allocations and evaluations of a job. All of it is stored, or counted again at start.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/digests/digest.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/job_summary.h"
#include "core/model/job/job.h"
#include "core/model/request.h"
#include "core/raft/types.h"
#include "store/state/time_table.h"

namespace store::state {

namespace model = core::model;
namespace raft = core::raft;
using core::Index;
using core::WallTime;

// Kinds of objects for which the index of the last change is stored (`table_index`). API lists of these
// objects return it as X-Nomad-Index.
enum class Table : std::uint8_t {
  nodes,
  jobs,
  job_summary,
  job_versions,
  evals,
  allocs,
  services,
  records,
  deployments,
  variables,
  root_keys
};
constexpr std::array<std::string_view, 11> words(Table) {
  return {"nodes",    "jobs",    "job_summary", "job_versions", "evals",    "allocs",
          "services", "records", "deployments", "variables",    "root_keys"};
}
inline constexpr std::size_t kTableCount = words(Table{}).size();

// Position of the state in the log; saved in the same transaction as the data.
struct Position {
  raft::EntryId applied;
  core::Digest digest;  // of the log's chain at `applied`
  WallTime time;        // of the entry at `applied`
  raft::Configuration configuration;
  Index configuration_index;
  std::string cluster_id, region;
  // Objects get the log's index plus this offset as their index. It is 0 until a snapshot is restored whose
  // indexes are higher than the log's.
  std::uint64_t index_offset = 0;

  Index index() const { return {applied.index.value + index_offset}; }

  raft::SnapshotMeta meta() const {
    return {.last = applied,
            .digest = digest,
            .configuration = configuration,
            .configuration_index = configuration_index};
  }
};

// One version of a job's specification. It is identified by its job_modify_index, not by its number: a job
// that was purged and registered again starts at version 0 again, while allocations of the old one may still
// run.
struct Version {
  Index job_modify_index;
  std::uint64_t number = 0;
  bool listed = true;        // one of the newest versions, which /v1/job/:id/versions shows
  std::uint32_t allocs = 0;  // allocations that were placed from it
  model::JobPtr body;        // null: only on disk, because nothing in memory needs it
  // The job's status when the next version replaced this one.
  model::JobStatus status = model::JobStatus::pending;
  std::string status_description;
  bool stable = false;
  std::optional<model::VersionTag> tag = {};
  Index modify_index;
  // Whether it has a row on disk, and whether it differs from that row.
  bool stored = false, changed = true;
  std::shared_ptr<const std::string> submission = {};          // JSON; null: there is none, or it is on disk
  std::weak_ptr<const std::string> submission_under_way = {};  // the same, while a commit holds it
};

struct JobBook {
  model::JobSummary summary;  // of the currently registered version
  std::uint32_t allocs = 0, live_allocs = 0, evals = 0, live_evals = 0;
  std::set<core::EvalId> blocked;
  std::vector<Version> versions;                  // by job_modify_index
  std::map<std::string, core::JobId> dispatched;  // dispatched children by idempotency token
  std::set<core::JobId> followers;  // jobs that name this one for a chain (core/model/alloc/chain.h)

  // Call these when an object of the job is added or removed.
  void count(const model::Evaluation& eval);
  void discount(const model::Evaluation& eval);
  void count(const model::Allocation& alloc);
  // Adds `added` allocations of one version, of which `live` are not terminal.
  void count(Index job_modify_index, std::uint32_t added, std::uint32_t live);
  void discount(const model::Allocation& alloc);

  Version* version(Index job_modify_index);
  bool empty() const {
    return allocs == 0 && evals == 0 && versions.empty() && dispatched.empty() && followers.empty();
  }
};

// Totals of one kind of garbage collection since the cluster was created.
struct Collection {
  Index last_index;
  WallTime last_time;
  std::uint64_t runs = 0, evals = 0, allocs = 0, jobs = 0, nodes = 0;
};

// The pieces of a snapshot that have arrived so far, in order and without a gap. They are stored in the
// database.
struct ComingRestore {
  std::string name;  // empty: none
  std::uint64_t size = 0;
};

struct Books {
  Position position;
  TimeTable times;
  std::map<model::JobKey, JobBook, model::IdFirst> jobs;  // also purged jobs that still have allocations
  std::map<std::string, Collection> collections;
  std::deque<model::RequestPtr> requests;  // requests with a known outcome, oldest first
  std::array<Index, kTableCount> table_indexes{};
  ComingRestore restore;
};

// Derives a job's status from its allocations and evaluations. A dead job stays dead when those are deleted.
model::JobStatus derive_status(const model::Job& job, const JobBook& book, std::size_t evals_coming = 0);

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
// A small cluster for tests: two nodes, one job, and shorthand for placing and reporting allocations.
#pragma once

#include "store/state/tables/tables.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

namespace test {

// SQL that makes the tables those of a release that knew no digests.
inline std::string undo_digests() {
  std::string sql =
      "DROP VIEW jobs; DROP VIEW job_health; DROP VIEW problems; DROP VIEW network_peers; "
      "DROP VIEW volumes; DROP VIEW host_volumes; DROP VIEW services; DROP TABLE service; DROP VIEW "
      "namespaces; DROP VIEW "
      "node_pools; DROP TABLE "
      "record; DROP "
      "VIEW variables; DROP TABLE variable; DROP TABLE root_key; DROP TABLE row_sum;"
      "ALTER TABLE job DROP COLUMN launched;"
      "DROP VIEW deployments; DROP TABLE deployment; ALTER TABLE alloc DROP COLUMN deployment_id; ALTER "
      "TABLE alloc "
      "DROP COLUMN health; ALTER TABLE alloc DROP COLUMN preempted; ALTER TABLE alloc "
      "DROP COLUMN preempted_by; ALTER TABLE job_version DROP COLUMN submission; ALTER TABLE job_version "
      "DROP "
      "COLUMN tag;";
  constexpr const store::TableSpec* kLater[] = {&store::state::kServiceTable, &store::state::kRecordTable,
                                                &store::state::kDeploymentTable,
                                                &store::state::kVariableTable, &store::state::kRootKeyTable};
  for (const auto* const table : store::state::kTables)
    if (std::find(std::begin(kLater), std::end(kLater), table) == std::end(kLater))
      sql += "ALTER TABLE " + std::string(table->name) + " DROP COLUMN digest;";
  return sql;
}

// Those of the first release: no requests, no restored snapshots.
inline std::string undo_migrations() {
  return undo_digests() +
         "DROP TABLE request; DROP TABLE restore_piece; ALTER TABLE meta DROP COLUMN index_offset; PRAGMA "
         "user_version "
         "= 1";
}

class Scene : public Fed {
 public:
  Scene() { begin(); }
  explicit Scene(const std::string& path) : Fed(path) { begin(); }

  core::model::JobPtr job() const { return view().job(key); }
  core::model::AllocPtr alloc(std::uint64_t n) const { return view().alloc(core::AllocId{uuid(0xa000 + n)}); }
  core::model::EvalPtr eval(std::uint64_t n) const { return view().eval(core::EvalId{uuid(n)}); }
  core::model::NodePtr node(std::uint64_t n) const { return view().node(core::NodeId{uuid(n)}); }

  core::model::Evaluation eval_of(std::uint64_t n) const { return EvalBuilder(n, *job()).build(); }

  core::model::JobRegistered registration(const core::model::Job& spec, std::uint64_t eval) const {
    core::model::JobRegistered event;
    event.job = spec;
    event.evals = {EvalBuilder(eval, spec).build()};
    return event;
  }
  // Allocations numbered n, n + 1, ... of the job's current version, on node 1, for evaluation 1.
  core::model::PlansApplied placing(std::uint64_t n, std::size_t count = 1) const {
    std::vector<core::model::AllocPtr> allocs;
    for (std::uint64_t i = n; i < n + count; ++i)
      allocs.push_back(AllocBuilder(job(), node(1), i).id(uuid(0xa000 + i)).share());
    return {{plan_of(eval_of(1), *job(), allocs)}, {}};
  }
  core::model::PlansApplied stopping(std::uint64_t n) const {
    return {{plan_of(eval_of(1), *job(), {}, {alloc(n)})}, {}};
  }
  core::model::AllocsUpdatedByClient reporting(std::uint64_t n, core::model::ClientStatus status) const {
    core::model::AllocClientUpdate update;
    update.id.text = uuid(0xa000 + n);
    update.client_status = status;
    return {{update}, {}};
  }
  core::model::EvalsUpdated ending(std::uint64_t n) const {
    auto ended = *eval(n);
    ended.status = core::model::EvalStatus::complete;
    return {{ended}};
  }

  const core::model::JobKey key{"default", {"web"}};

 private:
  void begin() {
    if (state.applied().index != core::Index{}) return;
    done(core::model::NodeRegistered{NodeBuilder(1).build(), {}});
    done(core::model::NodeRegistered{NodeBuilder(2).build(), {}});
    done(registration(JobBuilder("web").group("api", 3).build(), 1));
  }
};

}  // namespace test

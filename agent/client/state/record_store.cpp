// SPDX-License-Identifier: MPL-2.0
#include "agent/client/state/record_store.h"

#include <map>
#include <utility>

#include "agent/client/state/reserve.h"
#include "core/base/digests/digest.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/job/derived/job_part.h"

namespace agent::client {
namespace {

namespace cc = core::client;
using store::client_state::ClientDb;

constexpr const char* kClusterKey = "cluster_id";

constexpr core::json::ParseLimits kLimits{.bytes = core::limits::kEventBytesMax};

struct Put {
  ClientDb& db;
  std::map<core::model::JobPtr, std::string> jobs{};  // jobs stored so far, with their keys

  core::Status operator()(const cc::AllocSaved& r) {
    auto& key = jobs[r.alloc->job];
    if (key.empty()) {
      const auto job = core::to_compact_json(*r.alloc->job);
      key = core::to_hex(core::digest({job}));
      TRY(db.put_job(key, job));
    }
    return db.put_alloc(r.alloc->id.text, key, core::to_compact_json(*r.alloc));
  }
  core::Status operator()(const cc::TaskSaved& r) const {
    return db.put_task_state(r.task.alloc.text, r.task.task, core::to_compact_json(r.record));
  }
  // The database removes a job with its last allocation, so jobs may have to be stored again.
  core::Status operator()(const cc::AllocForgotten& r) {
    jobs.clear();
    return db.remove_alloc(r.alloc.text);
  }
  core::Status operator()(const cc::SeenSaved& r) const {
    TRY(const auto before, db.value(kClusterKey));
    if (before && *before != r.cluster_id) TRY(db.forget_last_index());
    TRY(db.put_last_index(r.index.value));
    return db.put_value(kClusterKey, r.cluster_id);
  }
};

core::Result<std::map<std::string, core::model::JobPtr>> restore_jobs(ClientDb& db, core::Logger& log) {
  std::map<std::string, core::model::JobPtr> out;
  TRY(const auto jobs, db.jobs());
  for (const auto& stored : jobs) {
    auto job = core::from_json<core::model::Job>(stored.doc, kLimits);
    if (job.ok())
      out.emplace(stored.key, std::make_shared<const core::model::Job>(std::move(*job)));
    else
      LOG(log, error, "cannot decode a stored job", {"job", stored.key}, {"error", job.error()});
  }
  return out;
}

}  // namespace

core::Result<ClientDb> open_records(store::Env& env, const std::string& state_dir) {
  const DiskReserve reserve(state_dir);
  for (;;) {
    auto db = ClientDb::open(env, state_dir);
    if (db.ok()) (void)reserve.refill();
    if (db.ok() || !reserve.is_full(db.error()) || !reserve.spend_on_start()) return db;
  }
}

core::Status put_records(ClientDb& db, const std::vector<cc::Record>& records) {
  if (records.empty()) return core::ok_status();
  return db.together([&]() -> core::Status {
    Put put{db};
    for (const auto& record : records) TRY(std::visit(put, record));
    return core::ok_status();
  });
}

core::Result<cc::Restored> restore_records(ClientDb& db, core::Logger& log) {
  cc::Restored out;
  std::map<std::string, std::size_t> places;
  core::model::JobParts parts;
  TRY(const auto jobs, restore_jobs(db, log));
  TRY(const auto allocs, db.allocs());
  for (const auto& stored : allocs) {
    auto decoded = core::from_json<core::model::Allocation>(stored.doc, kLimits);
    const auto job = jobs.find(stored.job);
    if (decoded.ok() && job == jobs.end())
      decoded = core::Error{core::Errc::corrupt, "the allocation's job is missing from the client's state"};
    if (!decoded.ok()) {
      LOG(log, error, "cannot decode a stored allocation; dropping it", {"alloc_id", stored.id},
          {"error", decoded.error()});
      TRY(db.remove_alloc(stored.id));
      continue;
    }
    auto alloc = std::make_shared<core::model::Allocation>(std::move(*decoded));
    alloc->job = parts.of(job->second, alloc->task_group);
    places[stored.id] = out.allocs.size();
    out.allocs.push_back({.alloc = std::move(alloc), .tasks = {}});
  }
  TRY(const auto tasks, db.tasks());
  for (const auto& stored : tasks) {
    const auto place = places.find(stored.alloc_id);
    if (place == places.end() || stored.state.empty()) continue;
    auto record = core::from_json<cc::TaskRecord>(stored.state);
    if (!record.ok()) {
      LOG(log, error, "cannot decode a stored task; ignoring its record", {"alloc_id", stored.alloc_id},
          {"task", stored.task}, {"error", record.error()});
      continue;
    }
    out.allocs[place->second].tasks.emplace(stored.task, std::move(*record));
  }
  TRY(const auto index, db.last_index());
  TRY(const auto cluster, db.value(kClusterKey));
  out.seen = {.index = core::Index{index}, .cluster_id = cluster.value_or("")};
  return out;
}

}  // namespace agent::client

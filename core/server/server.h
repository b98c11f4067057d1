// SPDX-License-Identifier: MPL-2.0
// A whole server without I/O: Raft, the duties of a leader, commands and waiting reads as one step function.
// The driver carries out each step's output: disk, network, applying entries, scheduling on workers.
// agent/server drives it with libuv, tests/sim with simulated disks and networks that fail; both run this
// very code.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/containers/by_type.h"
#include "core/base/limits.h"
#include "core/base/log.h"
#include "core/base/rng.h"
#include "core/model/access/acl.h"
#include "core/model/job/job_records.h"
#include "core/model/settings/scheduler_config.h"
#include "core/raft/raft.h"
#include "core/server/types.h"

namespace core::server {

// The block `snapshot_schedule`.
struct SnapshotSchedule {
  Duration every{};  // 0: this server makes no backups
  std::int64_t keep = 1;
  std::string server;  // its name
};

struct Config {
  raft::Config raft;
  std::string region = "global";
  // The number of scheduling workers, and the most evaluations that one gets at once.
  std::uint32_t workers = 1;
  std::uint32_t evals_per_batch = 64;
  // Of a new cluster, and of one that has stored none yet.
  model::SchedulerConfig scheduler = model::default_scheduler_config();
  // Heartbeats (server-side half): see core/leader/heartbeats.h.
  Duration min_heartbeat_ttl = 10s;
  double max_heartbeats_per_second = 2000.0;
  Duration heartbeat_grace = 10s;
  Duration failover_heartbeat_ttl = 300s;
  Duration restore_heartbeat_ttl = 300s;
  // Garbage collection: how old things must be, and how often to look.
  Duration batch_eval_gc_threshold = 24h;
  Duration eval_gc_threshold = 1h, job_gc_threshold = 4h, node_gc_threshold = 24h,
           deployment_gc_threshold = 1h;
  // Moves allocations to make room for what is blocked, or to even out the load: see core/sched/rebalance.h.
  struct Rebalance {
    Duration interval{};          // 0: only on command
    std::uint64_t moves_max = 2;  // at a time
  };
  Rebalance rebalance = {};
  std::string network_range = {};  // a cluster that has never switched its network gets one with this range
  Duration csi_claim_gc_threshold = 5min;
  Duration gc_interval = 5min;
  // Versions of a job that are kept, and the longest text of a job that is kept with its version.
  std::size_t versions_kept = limits::kJobVersionsKept;
  std::size_t submission_bytes_max = limits::kSubmissionBytesMax;
  model::TokenLifetimes token_lifetimes = {};
  // A snapshot is due after this many entries since the last, or by their size (compaction.h).
  std::uint64_t snapshot_every = 65536;
  // Whether the recovered state holds the cluster's first event (ClusterCreated).
  bool cluster_created = false;
  SnapshotSchedule backups = {};
  std::string name = {};  // of its agent
  // The first view is only an outline of the state. The first Applied brings the whole (loading.h).
  bool outline = false;
  // The server asks to be woken at least this often. By a later step it knows that it was stalled, and does
  // not take that time for the silence of others. 0: it does not ask.
  Duration pulse{};
};

class ServerLevels;
struct State;

class Server {
 public:
  // `view` is the state at recovered.applied. `rng` seeds all that the server draws.
  Server(Config config, raft::Recovered recovered, std::shared_ptr<const model::StateView> view, Rng rng,
         Logger logger);
  ~Server();

  // REQUIRES: `now` never decreases. `wall` is the time that events get.
  [[nodiscard]] Output step(Input input, Instant now, WallTime wall);
  std::optional<Instant> next_deadline() const;

  raft::StatusReport status() const;
  // This server is the leader, and has applied all that earlier leaders committed.
  bool leads() const;
  // view() is still the outline: it has the nodes and the records, and nothing else.
  bool loading() const;
  // It does not lead yet, because of the time that loading takes, but it is elected and answers heartbeats.
  bool takes_heartbeats() const;
  Index applied() const;
  // Entries are committed that are not applied yet.
  bool applying() const;
  const std::shared_ptr<const model::StateView>& view() const;
  // The settings in force.
  const model::SchedulerConfig& scheduler_config() const;
  const ServerLevels& levels() const;
  // The objects of the features that run on every server.
  const ByType& features() const;

  struct DutyCounts {  // for telemetry; zero unless we lead
    std::size_t evals_ready = 0, evals_unacked = 0, evals_blocked = 0, evals_waiting = 0, evals_held_back = 0,
                plans_queued = 0;
    std::size_t heartbeats = 0, proposals = 0, watches = 0;
  };
  DutyCounts counts() const;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace core::server

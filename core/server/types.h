// SPDX-License-Identifier: MPL-2.0
// What goes into a server's step and what comes out.
//
// A Command asks for a change; on the leader it becomes an Event, goes through Raft, and is answered when its
// entry has been applied.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/features/alerts/alert_io.h"
#include "core/features/machines/backup/backup_io.h"
#include "core/model/log/origin.h"
#include "core/raft/io.h"
#include "core/server/applied.h"
#include "core/server/cluster/failover.h"
#include "core/server/commands/command.h"
#include "core/server/compaction.h"
#include "core/server/load/load.h"
#include "core/server/watch_key.h"
#include "core/server/worker_io.h"

namespace core::server {

// ---- in ----

struct Request {
  Ticket ticket = 0;
  Command command;
  RequestId id;  // unset: the caller will not repeat it
  model::Origin origin = {};
};
struct Requested {
  std::vector<Request> requests;
};
// Asks whether this server may answer a consistent read from its own state (Raft thesis §6.4). Answered by a
// Reply with Answer::index set, once this server has applied at least that index.
struct BarrierAsked {
  Ticket ticket = 0;
};
// Answered by a Reply when the whole state is loaded, or with an error if that takes long (loading.h).
struct LoadAwaited {
  Ticket ticket = 0;
};
// Wakes the ticket once: at the next change, or at the deadline. Set the watch before you read the state, or
// you miss a change in between.
struct WatchAsked {
  Ticket ticket = 0;
  WatchKey key;
  Instant deadline;
};
struct WatchDropped {
  Ticket ticket = 0;
};
// The deadline has come.
struct Woke {};

struct RaftInput {
  raft::Input input;
};
// The disk is full or, without a reason, has space again. While it is full, commands that would write are
// refused. Callers of writes in progress are answered that the outcome is unknown: such a write is carried
// out once there is space, or never.
struct DiskFull {
  std::optional<Error> reason;
};
// No server of the region has a scheduler for jobs of these types. Their evaluations wait until one has.
struct SchedulersMissing {
  std::set<std::string> types;
};
// An operator has changed Config::workers. Those that are too many finish their batch.
struct WorkersChanged {
  std::uint32_t workers = 1;
};
// Another server has said which feature level it has.
struct ServerAnnounced {
  ServerId id;
  std::string name;  // empty if it is not known
  FeatureLevel level;
};
// All servers that gossip takes for dead now; replaces the last list.
struct ServersFailed {
  std::vector<FailedServer> servers;
};
// An operator has removed this server, or it has left: it is not missed.
struct ServerDismissed {
  ServerId id;
};
// This server's certificate, if it has one.
struct CertificateRead {
  std::string holder;
  Timestamp issued, expires;
  bool renews = false;
  friend bool operator==(const CertificateRead&, const CertificateRead&) = default;
};
// As the driver has measured it for this server, or as another has sent it.
struct LoadReported {
  ServerId server;
  Load load;
  ServerId stuck_under = {};  // from a watchdog (load/stuck.h): the leader that the server knew last
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Server", &LoadReported::server);
    visit("Load", &LoadReported::load);
    visit("StuckUnder", &LoadReported::stuck_under);
  }
};
using Input =
    std::variant<Requested, BarrierAsked, WatchAsked, WatchDropped, RaftInput, Applied, Scheduled, Woke,
                 DiskFull, SchedulersMissing, WorkersChanged, ServerAnnounced, DiskMeasured, ServersFailed,
                 ServerDismissed, CertificateRead, backup::Input, alert::Input, LoadAwaited, LoadReported>;

// ---- out ----

struct Reply {
  Ticket ticket = 0;
  Result<Answer> result;
};
struct Output {
  std::vector<raft::Output> raft;  // to be carried out in order, see core/raft/io.h
  std::vector<Reply> replies;
  std::vector<Ticket> woken;  // watches that fired
  std::vector<ScheduleBatch> schedule;
  std::vector<Duration> plans_settled;  // of each applied plan: the time since it was handed in
  bool take_snapshot = false;           // of the state as applied so far; answer with raft::SnapshotTaken
  bool diverged = false;                // this server's log contradicts the cluster's: stop
  std::optional<raft::LeadershipChanged> leadership;
  std::vector<raft::Outcome> operations;  // TransferDone, PeerChangeDone: asked for through RaftInput
  std::optional<raft::Configuration> configuration;  // in force from now on
  backup::Output backups;
  std::vector<alert::Post> alerts;
  std::optional<LoadReported> load;  // for the leader; it may get lost
};

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The step function that carries out PrepareAlloc and ReleaseAlloc: it prepares an allocation for its tasks,
// in this order.
//
//   Building ─> [Migrating ─> [Clearing]] ─> [Connecting] ─> [Mounting] ─> [Awaiting] ─> AllocPrepared
//                    ^─────────────┘
//
// A failed copy of the previous allocation's data is repeated. Only if that data is gone, or its node is,
// does the allocation start without it. Both are reported.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/client/io.h"

namespace core::client {

// Whether the group has its own network or its own DNS settings.
bool asks_for_network(const model::Allocation& alloc);

class AllocSetup {
 public:
  enum class Stage {
    building,    // makes the directories, and writes the payload of a dispatch
    inheriting,  // the same, and takes over the data of the previous allocation on this node
    migrating,   // copies the data of the previous allocation from its node
    clearing,    // removes what a failed migration has left
    connecting,  // makes the group's network
    mounting,    // mounts its CSI volumes; may wait until other allocations release them
    awaiting     // check_host_volumes(); repeated for a while if it fails
  };
  // Answered by Unit. For `migrating`, Errc::not_found says that no node that responds has the data.
  struct Request {
    Stage stage;
    model::AllocPtr alloc;
    std::vector<AllocId> survivors = {};  // PrepareAlloc's; taken over at the end of the stage
  };
  using Replied = Reply<std::variant<Unit>>;

  struct Prepare {
    PrepareAlloc order;
    bool previous_is_here = false;
    bool lacks_volumes = false;
  };
  // The allocation is to stop. May come before its Prepare.
  struct Stopping {
    AllocId alloc;
    bool hands_data_on = false;  // its replacement takes the data from it, so it still has to get them
  };
  using Input = std::variant<Prepare, Stopping, ReleaseAlloc, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    std::vector<AllocId> abort_mounts;  // after `calls`; the mounting is still answered
    std::vector<AllocId> release;       // their networks and volumes
    std::vector<TaskRemark> remarks;
    std::vector<AllocPrepared> prepared;
  };

  explicit AllocSetup(Logger logger) : log_(std::move(logger)), waits_(outbox_) {}
  AllocSetup(const AllocSetup&) = delete;
  AllocSetup& operator=(const AllocSetup&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return allocs_.empty(); }

 private:
  struct Entry {
    model::AllocPtr alloc;  // null until its Prepare
    Stage stage = Stage::building;
    bool migrates = false, stopping = false;
    bool wants_data = true, lacks_volumes = false;
    unsigned volume_looks = 0;
    Backoff retry{1s, 30s};
    std::string failure;  // of the last copy; empty unless it is to be repeated
    std::string note;
    std::vector<AllocId> survivors;  // taken over if the data that it migrates is gone
  };

  void on(const Prepare& in);
  void on(const Stopping& in);
  void on(const ReleaseAlloc& in);
  void on(const Replied& in);
  void on(const Woke&);
  void on_copied(Entry& entry, const Replied& in);
  void on_looked(Entry& entry, const Replied& in);
  void enter(Entry& entry, Stage stage, std::vector<AllocId> survivors = {});
  void advance(Entry& entry);
  void finish(const Entry& entry, Status status);

  Logger log_;
  Instant now_;
  Output out_;
  Outbox<Request> outbox_;
  Waits<AllocId, Request> waits_;
  std::map<AllocId, Entry> allocs_;
};

}  // namespace core::client

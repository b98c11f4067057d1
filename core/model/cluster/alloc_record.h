// SPDX-License-Identifier: MPL-2.0
// An allocation as a cluster stores it, in three parts: what all allocations of one placement share, what is
// its own and fixed, and what reports and stops change.
//
// Scores, task states and the ports of an ended allocation are bulky and seldom read. A cluster with a disk
// drops them some time after they were committed. It reads them back before it lets go of the record, and so
// before the row changes. Therefore the row is a record's own for as long as the record lacks such a part,
// however old the view that has the record.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/containers/shared_bytes.h"
#include "core/model/cluster/alloc_disk.h"
#include "core/model/cluster/binary_id.h"

namespace core::model {

// The index, if alloc_name() gives this very name; and the name of an index.
std::optional<std::uint32_t> derived_index(const Allocation& alloc);
void write_derived_name(std::string_view job, std::string_view group, std::uint32_t index, std::string& out);

struct AllocResources {
  Shared<std::map<std::string, Resources>> tasks;
  Shared<Resources> shared;
  Shared<Holdings> held;

  static AllocResources of(const Allocation& alloc);
  bool are_those_of(const Allocation& alloc) const;
};

// What the allocations of one group in one plan share.
struct AllocBatch {
  std::uint64_t serial = 0;
  std::string ns, task_group;
  JobId job_id;
  EvalId eval_id;
  JobPtr job;
  std::uint64_t job_version = 0;
  Shared<DeploymentId> deployment_id;
  AllocResources resources;  // of its first allocation
  Amount amount;             // of these
  bool migrates = false, has_volumes = false;
  std::shared_ptr<const AllocDisk> disk;  // null: everything stays in memory
  std::mutex* mutex = nullptr;            // the disk's, for AllocPlace::doc and AllocRecord::states
  // Only for the thread that writes: its allocations, and their records among the table's newest changes.
  mutable std::size_t members = 0, recent = 0;

  bool is_that_of(const Allocation& alloc) const;
};

struct AllocNode {
  std::uint64_t serial = 0;  // the same for all names that the node has had
  NodeId id;
  std::string name;
};

// What the table alloc_doc has of an allocation.
struct AllocDoc {
  std::optional<Kept<AllocMetric>> metrics;  // nothing: on disk
  AllocResources resources;
};

struct AllocPlace {
  BinaryId id;
  std::shared_ptr<const AllocBatch> batch;
  std::shared_ptr<const AllocNode> node;
  struct Odd {
    std::optional<std::string> id, name;
  };
  std::unique_ptr<const Odd> odd;  // null if the id is a UUID and the name can be derived
  // Null: on disk, or there is nothing but what the batch has.
  mutable std::shared_ptr<const AllocDoc> doc;
  std::uint32_t name_index = 0;
  bool has_metrics = false;
  bool own_resources = false;  // they differ from the batch's
  bool reserves = false;       // ports, cores or devices

  IdKey key() const { return odd && odd->id ? IdKey{{}, *odd->id} : IdKey{id, std::nullopt}; }
  AllocId text_id() const;
  void write_name(std::string& out) const;
};

struct AllocRecord {
  std::shared_ptr<const AllocPlace> place;
  Index create_index, modify_index, alloc_modify_index;
  WallTime create_time, modify_time;
  DesiredStatus desired_status = DesiredStatus::run;
  ClientStatus client_status = ClientStatus::pending;
  std::uint8_t traits = 0;  // PackedStates::traits()
  // So that a list of a node's allocations reads nothing but their records.
  bool migrates : 1 = false, may_wait : 1 = false, replaced : 1 = false, reserves : 1 = false;
  bool canary : 1 = false, judged : 1 = false, healthy : 1 = false;
  std::uint16_t transition = 0;  // two bits for each member
  // Only for the thread that writes: the table no longer has this record; it waits to be left to the disk.
  mutable bool superseded = false, leaving = false;
  Timestamp health_at;
  Index health_index;
  SharedBytes notes;                                   // alloc_notes.h
  mutable std::shared_ptr<const PackedStates> states;  // null: on disk, or there are none

  bool server_terminal() const { return desired_status != DesiredStatus::run; }
  bool client_terminal() const { return has_ended(client_status); }
  bool terminal() const { return server_terminal() || client_terminal(); }
  bool stopping() const { return server_terminal() && !client_terminal(); }
};
// With their reference counts they take 96 and 128 bytes of the server's heap.
static_assert(sizeof(AllocPlace) <= 80 && sizeof(AllocRecord) <= 112);
using RecordOfAlloc = std::shared_ptr<const AllocRecord>;

// ---- for the thread that writes

// `written`: the allocation is on the batch's disk, and its bulky parts are left there.
std::shared_ptr<const AllocPlace> make_place(const Allocation& alloc, std::shared_ptr<const AllocBatch> batch,
                                             std::shared_ptr<const AllocNode> node, bool written);
RecordOfAlloc make_record(const Allocation& alloc, std::shared_ptr<const AllocPlace> place, SharedBytes notes,
                          bool written);
// May say no if it would have to read the disk. REQUIRES: they have the same id.
bool is_place_of(const AllocPlace& place, const Allocation& alloc);
// REQUIRES: the disk has this record.
void drop_bulk(const AllocRecord& record);
// Reads the task states back into memory, and with `whole` also the rest. REQUIRES: what was dropped is still
// on the disk.
void recall_bulk(const AllocRecord& record, bool whole);

// ---- for any thread

// Sets every member of `out`. What is on disk is read when it is used; the process ends if that fails.
void unpack(const RecordOfAlloc& record, Allocation& out);
AllocPtr unpack(const RecordOfAlloc& record);

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// The allocations that have ended and are only on the disk. Memory has four index entries for each, 100 bytes
// together, from which a view can tell an AllocBrief. Everything else is read from the row.
//
// A view must show a row as it was. So before an allocation changes or goes, take() hands it to all views
// that still have its entries.
#pragma once

#include <array>
#include <map>

#include "core/base/containers/run_set.h"
#include "core/model/cluster/alloc_disk.h"
#include "core/model/cluster/binary_id.h"
#include "core/model/cluster/cluster_sets.h"

namespace core::model {

struct EndedEntry {
  using Key = std::pair<std::uint32_t, BinaryId>;
  Key key() const { return {node, id}; }
  static std::uint64_t head(const Key& key) { return std::uint64_t{key.first} << 32 | key.second.high >> 32; }
  static Key last() { return {~0U, {~0ULL, ~0ULL}}; }

  BinaryId id;
  std::uint32_t node = 0, version = 0;  // serial numbers of EndedOwner
  std::uint32_t eval = 0;               // a hash
  DesiredStatus desired_status : 3 = DesiredStatus::run;
  ClientStatus client_status : 3 = ClientStatus::complete;
  bool replaced : 1 = false, may_keep_data : 1 = false;
  static constexpr std::uint8_t kNameOnDisk = 255;
  std::uint8_t group = kNameOnDisk;  // its place in the job; with the index it gives the name
  std::uint16_t name_index = 0;
  Index create_index, modify_index, alloc_modify_index;
  WallTime create_time;
};

// Leads from an owner to the entries of a node whose ids begin alike, of which at least one is the owner's.
struct EndedLink {
  using Key = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>;
  Key key() const { return {owner, id_head, node}; }
  static std::uint64_t head(const Key& key) {
    return std::uint64_t{std::get<0>(key)} << 32 | std::get<1>(key);
  }
  static Key last() { return {~0U, ~0U, ~0U}; }

  std::uint32_t owner = 0, id_head = 0, node = 0;
};
static_assert(words(DesiredStatus{}).size() <= 8 && words(ClientStatus{}).size() <= 8);
static_assert(sizeof(EndedEntry) == 64 && sizeof(EndedLink) == 12);

// A node, or a version of a job.
struct EndedOwner {
  std::string name, ns;
  JobPtr job;
  std::uint32_t serial = 0;
  mutable std::size_t members = 0;  // only for the thread that writes
};

class EndedAllocs {
  struct ByName {
    using Key = std::pair<ordered::Text, std::uint32_t>;
    static Key key(const EndedOwner& owner) { return {owner.name, owner.serial}; }
    static std::uint64_t head(const Key& key) { return std::hash<ordered::Text>{}(key.first); }
  };
  using Owners = CowSet<EndedOwner, ByName>;
  enum Link : std::uint8_t { kById, kByVersion, kByEval, kLinks };

 public:
  // May be used on any thread. The process ends if a row cannot be read.
  class View {
   public:
    // Null if there is no such allocation.
    std::shared_ptr<const EndedEntry> find(const IdKey& id) const;
    // The first in id order from `id` on, or behind it.
    std::optional<EndedEntry> first_from(const IdKey& id, bool behind) const;
    AllocPtr read(const EndedEntry& entry) const;
    void each_on(const NodeId& node, const VisitBrief& visit) const;
    void each_of(const JobKey& job, const VisitBrief& visit) const;
    // Reads them all.
    void each_of(const EvalId& eval, const VisitBrief& visit) const;

   private:
    friend EndedAllocs;
    class Brief;
    using VisitEntry = std::function<void(const EndedEntry&)>;
    void each_linked(Link kind, const EndedLink& link, const VisitEntry& visit) const;
    void each_owned(Link kind, std::uint32_t owner, const VisitEntry& visit) const;
    AllocPtr handed(const BinaryId& id) const;
    void hand(const BinaryId& id, const AllocPtr& alloc) const;

    std::shared_ptr<const AllocDisk> disk_;
    RunSet<EndedEntry>::View entries_;
    std::array<RunSet<EndedLink>::View, kLinks> links_;
    Owners::View nodes_, versions_;
    mutable std::map<BinaryId, AllocPtr> handed_;  // under the disk's first mutex
  };

  // The server's loop may have to read all allocations of a job in one step, which must not take long.
  static constexpr std::size_t kOfJobMax = 4096;
  // Not more of one job, and not those of a migrating group, which each list for their client reads. Looks
  // only at the members that load() does.
  bool accepts(const Allocation& alloc) const;

  void keep_on(std::shared_ptr<const AllocDisk> disk) { disk_ = std::move(disk); }
  bool empty() const { return nodes_.now().size() == 0; }
  std::shared_ptr<const View> snapshot();

  // `job_migrates`: another allocation of its job may ask for its data. REQUIRES: accepts(alloc), and the
  // disk has it.
  void add(const Allocation& alloc, bool job_migrates);
  // The same in steps, for an empty set. Reads no disk. Uses the allocation's job, its ids, statuses and
  // indexes, create_time, name and task_group.
  void load(const Allocation& alloc);
  void fill(const std::function<bool(const JobKey&)>& migrates, const Cluster::Together& together);

  // Removes the allocation and returns it; null if there is none. REQUIRES: its row has not changed.
  AllocPtr take(const AllocId& id);
  std::vector<AllocId> ids_of(const JobKey& job) const;
  // Hands all allocations to all views, also to the snapshots before the next change.
  void recall();

 private:
  static EndedLink link_of(const EndedEntry& entry, Link kind);
  View now() const;
  EndedEntry entry_of(const Allocation& alloc);
  std::uint32_t join(Owners& owners, const std::string& name, const std::string& ns, const JobPtr& job);
  static void leave(Owners& owners, const std::string& name, std::uint32_t serial);
  void hand_to_views(const EndedEntry& entry, const AllocPtr& alloc);

  std::shared_ptr<const AllocDisk> disk_;
  RunSet<EndedEntry> entries_;
  std::array<RunSet<EndedLink>, kLinks> links_;
  Owners nodes_, versions_;
  std::uint32_t serial_ = 0;
  std::vector<EndedEntry> loaded_;
  std::shared_ptr<const View> newest_;  // reset by the next change
  std::vector<std::weak_ptr<const View>> views_;
};

}  // namespace core::model

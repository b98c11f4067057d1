// SPDX-License-Identifier: MPL-2.0
// The allocations of a cluster: their records (alloc_record.h), the indexes over them, and what they use of
// each node.
//
// With a disk, a job is at rest once none of the newest changes is of its allocations. Those that have ended
// then lose their records (ended_allocs.h). They get them back with the job's next change, because whoever
// reacts to a change goes through all allocations of the job.
#pragma once

#include <deque>
#include <map>

#include "core/model/cluster/alloc_notes.h"
#include "core/model/cluster/alloc_record.h"
#include "core/model/cluster/cluster_sets.h"
#include "core/model/cluster/ended_allocs.h"

namespace core::model {
namespace ordered {

struct RecordsById {
  using Key = IdKey;
  static Key key(const AllocRecord& record) { return record.place->key(); }
  static std::uint64_t head(const Key& key) { return key.head(); }
};
// By the serial number of a node or a batch, and then by id.
struct BySerial {
  using Key = std::pair<std::uint64_t, IdKey>;
  static constexpr int kIdBits = 24;
  static std::uint64_t head(const Key& key) {
    return key.first << kIdBits | key.second.head() >> (32 - kIdBits);
  }
};
struct RecordsByNode : BySerial {
  static Key key(const AllocRecord& record) { return {record.place->node->serial, record.place->key()}; }
};
struct PlacesByBatch : BySerial {
  static Key key(const AllocPlace& place) { return {place.batch->serial, place.key()}; }
};
template <auto kOwner>
struct BatchesBy {
  using Key = std::pair<Text, std::uint64_t>;
  static Key key(const AllocBatch& batch) { return {(batch.*kOwner).text, batch.serial}; }
  static std::uint64_t head(const Key& key) { return std::hash<Text>{}(key.first); }
};
struct NamedRecord {
  std::string name;
  RecordOfAlloc record;
};
struct RecordsByName {
  using Key = std::pair<Text, IdKey>;
  static Key key(const NamedRecord& one) { return {one.name, one.record->place->key()}; }
  static std::uint64_t head(const Key& key) { return std::hash<Text>{}(key.first); }
};

}  // namespace ordered

class AllocTable {
  using Records = CowSet<AllocRecord, ordered::RecordsById>;
  using RecordsByNode = CowSet<AllocRecord, ordered::RecordsByNode>;
  using Places = CowSet<AllocPlace, ordered::PlacesByBatch>;
  using BatchesByJob = CowSet<AllocBatch, ordered::BatchesBy<&AllocBatch::job_id>>;
  using BatchesByEval = CowSet<AllocBatch, ordered::BatchesBy<&AllocBatch::eval_id>>;
  using Nodes = CowSet<AllocNode, ordered::ById<AllocNode>>;
  using Named = CowSet<ordered::NamedRecord, ordered::RecordsByName>;

 public:
  // As the functions of StateView. May be used on any thread.
  class View {
   public:
    AllocPtr find(const AllocId& id) const;
    std::shared_ptr<const void> identity(const AllocId& id) const;
    void scan(std::string_view from, const std::function<bool(const Allocation&)>& visit) const;
    void each_on(const NodeId& node, const VisitBrief& visit) const;
    void each_of(const JobKey& job, const VisitBrief& visit) const;
    void each_of(const EvalId& eval, const VisitBrief& visit) const;
    std::vector<AllocPtr> stopping_on(const NodeId& node) const;
    std::vector<AllocPtr> stopping_named(const JobKey& job, std::string_view name) const;
    void each_stopping_node(const std::function<void(const NodeId&)>& visit) const;

   private:
    friend AllocTable;
    class Brief;
    void each_in(const std::vector<std::uint64_t>& batches, const VisitBrief& visit) const;

    Records::View records_;
    RecordsByNode::View by_node_, stopping_by_node_;
    Places::View places_;
    BatchesByJob::View batches_by_job_;
    BatchesByEval::View batches_by_eval_;
    Nodes::View nodes_;
    Named::View stopping_by_name_;
    std::shared_ptr<const EndedAllocs::View> ended_;
    bool any_migrates_ = false;
  };

  void put(const Allocation& alloc);
  void erase(const AllocId& id);
  // Follows each batch of changes to the cluster.
  void end_changes(std::size_t count);
  // By how much the use of nodes has changed since the last call.
  std::map<NodeId, Amount> take_added_uses();
  View snapshot();

  // As the functions of Cluster.
  void keep_on(std::shared_ptr<const AllocDisk> disk, std::size_t recent);
  bool has_disk() const { return disk_ != nullptr; }
  void load(const Allocation& alloc);
  bool load_ended(const Allocation& outline);
  void fill(const Cluster::Together& together);
  void begin_write();
  void end_write();
  void recall();

 private:
  struct KnownNode {
    std::shared_ptr<const AllocNode> node;  // with its newest name
    std::size_t members = 0;
  };
  std::shared_ptr<const AllocPlace> join(const Allocation& alloc, bool written);
  std::shared_ptr<const AllocBatch> batch_for(const Allocation& alloc);
  void leave(const AllocPlace& place);
  void note_stopping(const RecordOfAlloc& record);
  void forget_stopping(const AllocRecord& record);
  void count_use(const RecordOfAlloc& record, bool added);
  void remove(const RecordOfAlloc& record);
  bool any_batch_of(const JobKey& job, bool (*is)(const AllocBatch&)) const;
  RecordOfAlloc bring_back(const AllocId& id);
  void queue_ended(const JobKey& job);
  void leave_to_disk(std::size_t most);

  Records records_;
  RecordsByNode by_node_, stopping_by_node_;
  Places places_;  // a report changes no place, and so not this index
  BatchesByJob batches_by_job_;
  BatchesByEval batches_by_eval_;
  Nodes nodes_;
  Named stopping_by_name_;
  std::size_t migrating_batches_ = 0;

  std::map<NodeId, KnownNode> known_nodes_;
  std::weak_ptr<const AllocBatch> last_batch_;
  std::uint64_t serial_ = 0;
  NotePacker notes_;
  std::map<NodeId, Amount> added_uses_;
  std::vector<RecordOfAlloc> loaded_;

  std::shared_ptr<const AllocDisk> disk_;
  std::size_t recent_ = 0;
  std::deque<RecordOfAlloc> bulky_;  // whose bulky parts were not dropped yet, oldest first
  std::size_t being_written_ = 0;    // so many of them are on the disk once the write has ended
  EndedAllocs ended_;
  std::deque<RecordOfAlloc> leaving_;  // ended, and of jobs that were at rest
  std::size_t brought_back_ = 0;       // by the present batch of changes
};

}  // namespace core::model

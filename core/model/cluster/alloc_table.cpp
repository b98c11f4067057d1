// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/alloc_table.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/hand_over.h"

namespace core::model {
namespace {

// To leave, an allocation may have to be read. A write ends on the server's loop, so only a few leave then.
constexpr std::size_t kLeavingAfterWrite = 16;

// The items of one node or batch, in id order.
template <class View, class Visit>
void each_with_serial(const View& view, std::uint64_t serial, Visit&& visit) {
  view.scan_entries({serial, IdKey::of("")}, [&](std::uint64_t head, const auto& item) {
    if (head >> ordered::BySerial::kIdBits != serial) return false;
    visit(item);
    return true;
  });
}

template <class View, class Visit>
void each_batch_of(const View& view, std::string_view owner, Visit&& visit) {
  const auto hash = std::hash<std::string_view>{}(owner);
  view.scan_entries({owner, 0}, [&](std::uint64_t head, const auto& batch) {
    if (head == hash) visit(batch);
    return head == hash;
  });
}

template <class T, class Order, class Item>
void fill_from(CowSet<T, Order>& set, const std::vector<RecordOfAlloc>& records, Item item_of) {
  using Set = CowSet<T, Order>;
  std::vector<typename Set::Entry> entries;
  entries.reserve(records.size());
  for (const auto& record : records)
    entries.push_back({Set::head_of(Order::key(*item_of(record))), item_of(record)});
  std::sort(entries.begin(), entries.end(), [](const auto& a, const auto& b) {
    return a.head != b.head ? a.head < b.head : Order::key(*a.item) < Order::key(*b.item);
  });
  set.fill(std::move(entries));
}

bool has_recent_change(const AllocBatch& batch) { return batch.recent > 0; }
bool has_migrating_group(const AllocBatch& batch) { return batch.migrates; }

}  // namespace

// ---- reading ---------------------------------------------------------------------------------

class AllocTable::View::Brief final : public AllocBrief {
 public:
  explicit Brief(const View& view)
      : any_stopping_(view.stopping_by_node_.size() > 0), any_migrates_(view.any_migrates_) {}

  const AllocBrief& of(const RecordOfAlloc& record) {
    record_ = &record;
    desired_status = record->desired_status;
    client_status = record->client_status;
    create_index = record->create_index;
    modify_index = record->modify_index;
    alloc_modify_index = record->alloc_modify_index;
    create_time = record->create_time;
    may_reserve = record->reserves;
    may_wait = record->may_wait || any_stopping_;
    may_keep_data = record->migrates || (record->replaced && any_migrates_);
    return *this;
  }
  AllocId id() const override { return (*record_)->place->text_id(); }
  void write_name(std::string& out) const override { (*record_)->place->write_name(out); }
  AllocPtr make() const override { return unpack(*record_); }
  const Allocation& read() const override {
    if (!read_) read_ = std::make_unique<Allocation>();
    unpack(*record_, *read_);
    return *read_;
  }

 private:
  bool any_stopping_, any_migrates_;
  const RecordOfAlloc* record_ = nullptr;
  mutable std::unique_ptr<Allocation> read_;  // used again, with the memory of its texts
};

AllocPtr AllocTable::View::find(const AllocId& id) const {
  const auto key = IdKey::of(id.text);
  if (const auto record = records_.find(key)) return unpack(record);
  const auto entry = ended_->find(key);
  return entry ? ended_->read(*entry) : nullptr;
}

std::shared_ptr<const void> AllocTable::View::identity(const AllocId& id) const {
  const auto key = IdKey::of(id.text);
  if (auto record = records_.find(key)) return record;
  return ended_->find(key);
}

void AllocTable::View::scan(std::string_view from,
                            const std::function<bool(const Allocation&)>& visit) const {
  bool going = true;
  auto ended = ended_->first_from(IdKey::of(from), false);
  const auto visit_ended = [&](const AllocRecord* before) {
    while (going && ended && (before == nullptr || IdKey{ended->id, {}} < before->place->key())) {
      going = visit(*ended_->read(*ended));
      ended = ended_->first_from({ended->id, {}}, true);
    }
  };
  Allocation alloc;
  records_.scan(IdKey::of(from), [&](const RecordOfAlloc& record) {
    visit_ended(record.get());
    if (!going) return false;
    unpack(record, alloc);
    return going = visit(alloc);
  });
  visit_ended(nullptr);
}

void AllocTable::View::each_on(const NodeId& node, const VisitBrief& visit) const {
  ended_->each_on(node, visit);
  const auto known = nodes_.find(node.text);
  if (!known) return;
  Brief brief(*this);
  each_with_serial(by_node_, known->serial, [&](const RecordOfAlloc& record) { visit(brief.of(record)); });
}

void AllocTable::View::each_in(const std::vector<std::uint64_t>& batches, const VisitBrief& visit) const {
  Brief brief(*this);
  for (const auto serial : batches)
    each_with_serial(places_, serial, [&](const auto& place) {
      const auto record = records_.find(place->key());
      visit(brief.of(record));
    });
}

void AllocTable::View::each_of(const JobKey& job, const VisitBrief& visit) const {
  std::vector<std::uint64_t> batches;
  each_batch_of(batches_by_job_, job.id.text, [&](const auto& batch) {
    if (batch->job_id == job.id && batch->ns == job.ns) batches.push_back(batch->serial);
  });
  each_in(batches, visit);
  ended_->each_of(job, visit);
}

void AllocTable::View::each_of(const EvalId& eval, const VisitBrief& visit) const {
  std::vector<std::uint64_t> batches;
  each_batch_of(batches_by_eval_, eval.text, [&](const auto& batch) {
    if (batch->eval_id == eval) batches.push_back(batch->serial);
  });
  each_in(batches, visit);
  ended_->each_of(eval, visit);
}

std::vector<AllocPtr> AllocTable::View::stopping_on(const NodeId& node) const {
  std::vector<AllocPtr> out;
  if (const auto known = stopping_by_node_.size() == 0 ? nullptr : nodes_.find(node.text))
    each_with_serial(stopping_by_node_, known->serial,
                     [&](const RecordOfAlloc& record) { out.push_back(unpack(record)); });
  return out;
}

std::vector<AllocPtr> AllocTable::View::stopping_named(const JobKey& job, std::string_view name) const {
  std::vector<AllocPtr> out;
  stopping_by_name_.scan({name, IdKey::of("")}, [&](const auto& one) {
    if (one->name != name) return false;
    const auto& batch = *one->record->place->batch;
    if (batch.job_id == job.id && batch.ns == job.ns) out.push_back(unpack(one->record));
    return true;
  });
  return out;
}

void AllocTable::View::each_stopping_node(const std::function<void(const NodeId&)>& visit) const {
  std::uint64_t last = 0;
  stopping_by_node_.scan_entries({0, IdKey::of("")}, [&](std::uint64_t head, const RecordOfAlloc& record) {
    const auto serial = head >> ordered::BySerial::kIdBits;
    if (std::exchange(last, serial) != serial) visit(record->place->node->id);
    return true;
  });
}

// ---- writing ---------------------------------------------------------------------------------

void AllocTable::put(const Allocation& alloc) {
  auto before = records_.now().find(IdKey::of(alloc.id.text));
  if (!before) before = bring_back(alloc.id);
  const bool stays = before && is_place_of(*before->place, alloc);
  if (before) {
    recall_bulk(*before, !stays);
    before->superseded = true;
    forget_stopping(*before);
  }
  auto now = make_record(alloc, stays ? before->place : join(alloc, false), notes_.pack(alloc), false);
  if (before && !stays) {
    const auto& left = *before->place;
    if (left.node->serial != now->place->node->serial) by_node_.erase(ordered::RecordsByNode::key(*before));
    if (left.batch != now->place->batch) places_.erase(ordered::PlacesByBatch::key(left));
    leave(left);
  }
  if (!stays) places_.put(now->place);
  records_.put(now);
  by_node_.put(now);
  note_stopping(now);
  if (!stays || before->terminal() != now->terminal()) {
    if (before) count_use(before, false);
    count_use(now, true);
  }
  if (!disk_) return;
  // Only a migration depends on it. Otherwise it saves later reads, and one entry must not take too long.
  const auto& batch = *now->place->batch;
  if (batch.recent++ == 0 && (batch.migrates || brought_back_ < EndedAllocs::kOfJobMax))
    for (const auto& id : ended_.ids_of(alloc.job_key())) bring_back(id);
  bulky_.push_back(std::move(now));
}

// Ended allocations leave faster than they can end, and in proportion to the work that was asked for.
void AllocTable::end_changes(std::size_t count) {
  brought_back_ = 0;
  leave_to_disk(2 * count);
}

void AllocTable::erase(const AllocId& id) {
  if (const auto before = records_.now().find(IdKey::of(id.text)))
    remove(before);
  else
    ended_.take(id);
}

void AllocTable::remove(const RecordOfAlloc& record) {
  recall_bulk(*record, true);
  record->superseded = true;
  forget_stopping(*record);
  count_use(record, false);
  records_.erase(record->place->key());
  by_node_.erase(ordered::RecordsByNode::key(*record));
  places_.erase(ordered::PlacesByBatch::key(*record->place));
  leave(*record->place);
}

std::shared_ptr<const AllocBatch> AllocTable::batch_for(const Allocation& alloc) {
  auto found = last_batch_.lock();
  if (found && found->members > 0 && found->is_that_of(alloc)) return found;
  found = nullptr;
  each_batch_of(batches_by_eval_.now(), alloc.eval_id.text, [&](const auto& batch) {
    if (batch->is_that_of(alloc)) found = batch;
  });
  if (!found) {
    const auto made = std::make_shared<AllocBatch>();
    made->serial = ++serial_;
    made->ns = alloc.ns;
    made->task_group = alloc.task_group;
    made->job_id = alloc.job_id;
    made->eval_id = alloc.eval_id;
    made->job = alloc.job;
    made->job_version = alloc.job_version;
    made->deployment_id = alloc.deployment_id;
    made->resources = AllocResources::of(alloc);
    made->amount = amount(alloc);
    made->migrates = disk_migrates(alloc);
    const auto* const group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
    made->has_volumes = group != nullptr && !group->volumes.empty();
    made->disk = disk_;
    if (disk_) made->mutex = &disk_->mutex_of(made->serial);
    if (made->migrates) ++migrating_batches_;
    batches_by_job_.put(made);
    batches_by_eval_.put(made);
    found = made;
  }
  last_batch_ = found;
  return found;
}

std::shared_ptr<const AllocPlace> AllocTable::join(const Allocation& alloc, bool written) {
  auto& known = known_nodes_[alloc.node_id];
  if (!known.node || known.node->name != alloc.node_name) {
    known.node = std::make_shared<const AllocNode>(
        AllocNode{known.node ? known.node->serial : ++serial_, alloc.node_id, alloc.node_name});
    nodes_.put(known.node);
  }
  ++known.members;
  auto batch = batch_for(alloc);
  ++batch->members;
  return make_place(alloc, std::move(batch), known.node, written);
}

void AllocTable::leave(const AllocPlace& place) {
  if (const auto known = known_nodes_.find(place.node->id); --known->second.members == 0) {
    nodes_.erase(place.node->id.text);
    known_nodes_.erase(known);
  }
  const auto& batch = *place.batch;
  if (--batch.members > 0) return;
  // Its recent records would keep its job in memory. A null at the front tells end_write() to drop them.
  if (batch.recent > 0 && bulky_.front()) bulky_.emplace_front();
  if (batch.migrates) --migrating_batches_;
  batches_by_job_.erase({batch.job_id.text, batch.serial});
  batches_by_eval_.erase({batch.eval_id.text, batch.serial});
}

void AllocTable::note_stopping(const RecordOfAlloc& record) {
  if (!record->stopping()) return;
  stopping_by_node_.put(record);
  ordered::NamedRecord named{.name = {}, .record = record};
  record->place->write_name(named.name);
  stopping_by_name_.put(std::make_shared<const ordered::NamedRecord>(std::move(named)));
}

void AllocTable::forget_stopping(const AllocRecord& record) {
  if (!record.stopping()) return;
  stopping_by_node_.erase(ordered::RecordsByNode::key(record));
  std::string name;
  record.place->write_name(name);
  stopping_by_name_.erase({name, record.place->key()});
}

void AllocTable::count_use(const RecordOfAlloc& record, bool added) {
  if (record->terminal()) return;
  const auto& place = *record->place;
  auto used = place.batch->amount;
  if (place.own_resources && place.doc) {
    used = amount(*place.doc->resources.shared);
    for (const auto& [task, resources] : *place.doc->resources.tasks) used += amount(resources);
  } else if (place.own_resources) {  // it had ended, and runs again
    used = amount(*unpack(record));
  }
  auto& sum = added_uses_[place.node->id];
  added ? sum += used : sum -= used;
}

std::map<NodeId, Amount> AllocTable::take_added_uses() {
  std::map<NodeId, Amount> out;
  for (const auto& [node, added] : std::exchange(added_uses_, {}))
    if (added != Amount{}) out.emplace(node, added);
  return out;
}

AllocTable::View AllocTable::snapshot() {
  View out;
  out.records_ = records_.snapshot();
  out.by_node_ = by_node_.snapshot();
  out.stopping_by_node_ = stopping_by_node_.snapshot();
  out.places_ = places_.snapshot();
  out.batches_by_job_ = batches_by_job_.snapshot();
  out.batches_by_eval_ = batches_by_eval_.snapshot();
  out.nodes_ = nodes_.snapshot();
  out.stopping_by_name_ = stopping_by_name_.snapshot();
  out.ended_ = ended_.snapshot();
  out.any_migrates_ = migrating_batches_ > 0;
  return out;
}

// ---- loading, and the disk -------------------------------------------------------------------

void AllocTable::keep_on(std::shared_ptr<const AllocDisk> disk, std::size_t recent) {
  ASSERT(known_nodes_.empty());
  disk_ = std::move(disk);
  ended_.keep_on(disk_);
  recent_ = recent;
}

void AllocTable::load(const Allocation& alloc) {
  const bool written = disk_ != nullptr;
  loaded_.push_back(make_record(alloc, join(alloc, written), notes_.pack(alloc), written));
  note_stopping(loaded_.back());
  count_use(loaded_.back(), true);
}

bool AllocTable::load_ended(const Allocation& outline) {
  if (!disk_ || !ended_.accepts(outline)) return false;
  ended_.load(outline);
  return true;
}

// Each function only reads shared data, and writes to a different set.
void AllocTable::fill(const Cluster::Together& together) {
  const auto all = std::exchange(loaded_, {});
  const auto itself = [](const RecordOfAlloc& record) -> const auto& { return record; };
  const auto place = [](const RecordOfAlloc& record) -> const auto& { return record->place; };
  together({[&] { fill_from(records_, all, itself); }, [&] { fill_from(by_node_, all, itself); },
            [&] { fill_from(places_, all, place); }});
  ended_.fill([&](const JobKey& job) { return any_batch_of(job, has_migrating_group); }, together);
}

void AllocTable::begin_write() {
  being_written_ = bulky_.size() - (!bulky_.empty() && !bulky_.front() ? 1 : 0);
}

void AllocTable::end_write() {
  const auto age = [&](const AllocBatch& batch) {
    if (--batch.recent == 0) queue_ended({batch.ns, batch.job_id});
  };
  const bool has_empty_batch = !bulky_.empty() && !bulky_.front();
  if (has_empty_batch) bulky_.pop_front();
  std::vector<RecordOfAlloc> aged;
  for (auto written = std::exchange(being_written_, 0); written > 0 && bulky_.size() > recent_; --written) {
    age(*aged.emplace_back(std::move(bulky_.front()))->place->batch);
    bulky_.pop_front();
  }
  if (has_empty_batch)
    std::erase_if(bulky_, [&](const RecordOfAlloc& record) {
      const auto& batch = *record->place->batch;
      if (batch.members == 0) age(batch);
      return batch.members == 0;
    });
  leave_to_disk(kLeavingAfterWrite);
  for (const auto& record : aged)
    if (!record->superseded && !record->leaving) drop_bulk(*record);
}

bool AllocTable::any_batch_of(const JobKey& job, bool (*is)(const AllocBatch&)) const {
  bool found = false;
  each_batch_of(batches_by_job_.now(), job.id.text, [&](const auto& batch) {
    found = found || (batch->job_id == job.id && batch->ns == job.ns && is(*batch));
  });
  return found;
}

void AllocTable::queue_ended(const JobKey& job) {
  if (any_batch_of(job, has_recent_change)) return;
  each_batch_of(batches_by_job_.now(), job.id.text, [&](const auto& batch) {
    if (batch->job_id != job.id || batch->ns != job.ns || batch->migrates) return;
    each_with_serial(places_.now(), batch->serial, [&](const auto& place) {
      auto record = records_.now().find(place->key());
      if (record->client_terminal() && !std::exchange(record->leaving, true))
        leaving_.push_back(std::move(record));
    });
  });
}

void AllocTable::leave_to_disk(std::size_t most) {
  std::optional<JobKey> job;
  bool rests = false, migrates = false;
  for (Allocation alloc; most > 0 && !leaving_.empty(); leaving_.pop_front()) {
    const auto& record = leaving_.front();
    record->leaving = false;
    if (record->superseded) continue;
    unpack(record, alloc);
    if (job != alloc.job_key()) {
      job = alloc.job_key();
      rests = !any_batch_of(*job, has_recent_change);
      migrates = any_batch_of(*job, has_migrating_group);
    }
    if (!rests || !ended_.accepts(alloc)) {
      drop_bulk(*record);
      continue;
    }
    remove(record);
    ended_.add(alloc, migrates);
    --most;
  }
}

RecordOfAlloc AllocTable::bring_back(const AllocId& id) {
  const auto alloc = ended_.take(id);
  if (!alloc) return nullptr;
  ++brought_back_;
  auto record = make_record(*alloc, join(*alloc, true), notes_.pack(*alloc), true);
  places_.put(record->place);
  records_.put(record);
  by_node_.put(record);
  return record;
}

void AllocTable::recall() {
  for (const auto& record : bulky_)
    if (record) --record->place->batch->recent;
  bulky_.clear();
  being_written_ = 0;
  ended_.recall();
  if (disk_) records_.now().each([](const RecordOfAlloc& record) { recall_bulk(*record, true); });
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/alloc_table.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/hand_over.h"

namespace core::model {
namespace {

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

void AllocTable::View::scan(std::string_view from,
                            const std::function<bool(const Allocation&)>& visit) const {
  Allocation alloc;
  records_.scan(IdKey::of(from), [&](const RecordOfAlloc& record) {
    unpack(record, alloc);
    return visit(alloc);
  });
}

void AllocTable::View::each_on(const NodeId& node, const VisitBrief& visit) const {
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
}

void AllocTable::View::each_of(const EvalId& eval, const VisitBrief& visit) const {
  std::vector<std::uint64_t> batches;
  each_batch_of(batches_by_eval_, eval.text, [&](const auto& batch) {
    if (batch->eval_id == eval) batches.push_back(batch->serial);
  });
  each_in(batches, visit);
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
  const auto before = records_.now().find(IdKey::of(alloc.id.text));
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
  if (disk_) bulky_.push_back(std::move(now));
}

void AllocTable::erase(const AllocId& id) {
  const auto before = records_.now().find(IdKey::of(id.text));
  if (!before) return;
  recall_bulk(*before, true);
  before->superseded = true;
  forget_stopping(*before);
  count_use(before, false);
  records_.erase(before->place->key());
  by_node_.erase(ordered::RecordsByNode::key(*before));
  places_.erase(ordered::PlacesByBatch::key(*before->place));
  leave(*before->place);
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
  out.any_migrates_ = migrating_batches_ > 0;
  return out;
}

// ---- loading, and the disk -------------------------------------------------------------------

void AllocTable::keep_on(std::shared_ptr<const AllocDisk> disk, std::size_t recent) {
  ASSERT(known_nodes_.empty());
  disk_ = std::move(disk);
  recent_ = recent;
}

void AllocTable::load(const Allocation& alloc) {
  const bool written = disk_ != nullptr;
  loaded_.push_back(make_record(alloc, join(alloc, written), notes_.pack(alloc), written));
  note_stopping(loaded_.back());
  count_use(loaded_.back(), true);
}

// Each function only reads shared data, and writes to a different set.
void AllocTable::fill(const Cluster::Together& together) {
  const auto all = std::exchange(loaded_, {});
  const auto itself = [](const RecordOfAlloc& record) -> const auto& { return record; };
  const auto place = [](const RecordOfAlloc& record) -> const auto& { return record->place; };
  together({[&] { fill_from(records_, all, itself); }, [&] { fill_from(by_node_, all, itself); },
            [&] { fill_from(places_, all, place); }});
}

void AllocTable::begin_write() { being_written_ = bulky_.size(); }

void AllocTable::end_write() {
  for (auto written = std::exchange(being_written_, 0); written > 0 && bulky_.size() > recent_; --written) {
    if (!bulky_.front()->superseded) drop_bulk(*bulky_.front());
    bulky_.pop_front();
  }
}

void AllocTable::recall() {
  bulky_.clear();
  being_written_ = 0;
  if (disk_) records_.now().each([](const RecordOfAlloc& record) { recall_bulk(*record, true); });
}

}  // namespace core::model

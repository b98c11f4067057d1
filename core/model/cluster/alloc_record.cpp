// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/alloc_record.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "core/model/cluster/alloc_notes.h"

namespace core::model {
namespace {

// A new member of an allocation needs a place in make_record() and unpack(), or in alloc_notes.cpp.
static_assert(sizeof(Allocation) == 744 && sizeof(DesiredTransition) == 14 && sizeof(AllocHealth) == 24);

using DocPtr = std::shared_ptr<const AllocDoc>;
using StatesPtr = std::shared_ptr<const PackedStates>;

std::uint16_t transition_bits(const DesiredTransition& transition) {
  unsigned bits = 0, shift = 0;
  DesiredTransition::fields([&](const char*, auto member, auto...) {
    if (const auto& value = transition.*member) bits |= (*value ? 3U : 1U) << shift;
    shift += 2;
  });
  return static_cast<std::uint16_t>(bits);
}

DesiredTransition transition_from(unsigned bits) {
  DesiredTransition out;
  DesiredTransition::fields([&](const char*, auto member, auto...) {
    if ((bits & 1) != 0) out.*member = (bits & 2) != 0;
    bits >>= 2;
  });
  return out;
}

// The leader reads these all the time, to find problems and for the names of the cluster network.
bool states_are_watched(const AllocRecord& record) {
  return !record.client_terminal() && ((record.traits & PackedStates::kUntroubled) == 0 ||
                                       (record.traits & PackedStates::kInNetwork) != 0);
}

template <class Ptr>
Ptr read_guarded(const AllocPlace& place, const Ptr& member) {
  if (!place.batch->disk) return member;
  const std::lock_guard lock(*place.batch->mutex);
  return member;
}

template <class Ptr>
void set_guarded(const AllocPlace& place, Ptr& member, Ptr value) {
  const std::lock_guard lock(*place.batch->mutex);
  member.swap(value);
}

[[noreturn]] void cannot_read(const AllocPlace& place, const Error& why) {
  place.batch->disk->give_up(place.text_id(), why);
  UNREACHABLE();
}

template <class Row>
Row& row_of(const AllocRecord& record, Result<Row>& read) {
  if (!read.ok()) cannot_read(*record.place, read.error());
  if (read->modify_index != record.modify_index)
    cannot_read(*record.place, {Errc::corrupt, "its row is of another index"});
  return *read;
}

DocPtr doc_in(const Allocation& row) {
  return std::make_shared<const AllocDoc>(AllocDoc{row.metrics, AllocResources::of(row)});
}

// What the members of an unpacked allocation read on their first use. The disk may be ahead of the record, so
// after each read it looks again whether the part was recalled meanwhile.
class BulkReader final : public PackedStates::Source {
 public:
  explicit BulkReader(RecordOfAlloc record) : record_(std::move(record)) {}

  const AllocPlace& place() const { return *record_->place; }

  const PackedStates& states() const override {
    if (!has_states()) {
      auto read = place().batch->disk->read(place().text_id());
      if (!has_states()) keep(row_of(*record_, read));
    }
    return *states_;
  }
  std::optional<std::string> stored_json() const override {
    if (has_states()) return std::nullopt;
    auto read = place().batch->disk->read_states(place().text_id());
    if (has_states()) return std::nullopt;
    return std::move(row_of(*record_, read).json);
  }

  static const Kept<AllocMetric>& metrics(const void* self) { return *doc_of(self).metrics; }
  static const std::map<std::string, Resources>& tasks(const void* self) {
    return *doc_of(self).resources.tasks;
  }
  static const Resources& shared(const void* self) { return *doc_of(self).resources.shared; }
  static const Holdings& held(const void* self) { return *doc_of(self).resources.held; }

 private:
  static const AllocDoc& doc_of(const void* self) { return static_cast<const BulkReader*>(self)->doc(); }

  // Later records may have the same place, so the row's index says nothing here.
  const AllocDoc& doc() const {
    if (!has_doc()) {
      const auto read = place().batch->disk->read(place().text_id());
      if (has_doc()) return *doc_;
      if (!read.ok()) cannot_read(place(), read.error());
      keep(*read);
    }
    return *doc_;
  }
  bool has_states() const {
    const std::lock_guard lock(*place().batch->mutex);
    if (!states_) states_ = record_->states;
    return states_ != nullptr;
  }
  bool has_doc() const {
    const std::lock_guard lock(*place().batch->mutex);
    if (!doc_ && place().doc && place().doc->metrics) doc_ = place().doc;
    return doc_ != nullptr;
  }
  // REQUIRES: the row is of this place.
  void keep(const Allocation& row) const {
    auto doc = doc_in(row);
    auto states = std::make_shared<const PackedStates>(row.task_states);
    const std::lock_guard lock(*place().batch->mutex);
    if (!doc_) doc_ = std::move(doc);
    if (!states_ && !record_->states && row.modify_index == record_->modify_index)
      states_ = std::move(states);
  }

  RecordOfAlloc record_;
  // Set once, under the batch's mutex.
  mutable DocPtr doc_;
  mutable StatesPtr states_;
};

bool reads_from(const void* source, const AllocPlace& place) {
  return source != nullptr && &static_cast<const BulkReader*>(source)->place() == &place;
}

void unpack_bulk(const RecordOfAlloc& record, Allocation& out) {
  const auto& place = *record->place;
  const auto& batch = *place.batch;
  std::shared_ptr<const BulkReader> made;
  const auto reader = [&]() -> const std::shared_ptr<const BulkReader>& {
    if (!made) made = std::make_shared<const BulkReader>(record);
    return made;
  };
  // Scores are deferred even while they are in memory: is_place_of() then knows them without a comparison.
  const bool needs_doc = place.own_resources || (place.has_metrics && !batch.disk);
  const auto doc = needs_doc ? read_guarded(place, place.doc) : nullptr;
  if (!place.has_metrics)
    out.metrics = {};
  else
    out.metrics = batch.disk ? Kept<AllocMetric>::deferred(reader(), BulkReader::metrics) : *doc->metrics;
  if (doc || !place.own_resources) {
    const auto& resources = place.own_resources ? doc->resources : batch.resources;
    out.task_resources = resources.tasks;
    out.shared = resources.shared;
    out.held = resources.held;
  } else {
    out.task_resources = decltype(out.task_resources)::deferred(reader(), BulkReader::tasks);
    out.shared = Shared<Resources>::deferred(reader(), BulkReader::shared);
    out.held = Shared<Holdings>::deferred(reader(), BulkReader::held);
  }
  if (record->traits == 0)
    out.task_states = {};
  else if (const auto states = read_guarded(place, record->states))
    out.task_states = *states;
  else
    out.task_states = PackedStates(reader(), record->traits);
}

}  // namespace

std::optional<std::uint32_t> derived_index(const Allocation& alloc) {
  std::string_view rest = alloc.name;
  const auto skip = [&](std::string_view part) {
    const bool there = rest.starts_with(part);
    if (there) rest.remove_prefix(part.size());
    return there;
  };
  if (!skip(alloc.job_id.text) || !skip(".") || !skip(alloc.task_group) || !skip("[") || !rest.ends_with(']'))
    return std::nullopt;
  rest.remove_suffix(1);
  std::uint32_t index = 0;
  const auto read = std::from_chars(rest.data(), rest.data() + rest.size(), index);
  const bool whole = read.ec == std::errc() && read.ptr == rest.data() + rest.size();
  return whole && (rest.size() == 1 || rest.front() != '0') ? std::optional(index) : std::nullopt;
}

void write_derived_name(std::string_view job, std::string_view group, std::uint32_t index, std::string& out) {
  std::array<char, 10> digits{};
  auto* const end = std::to_chars(digits.data(), digits.data() + digits.size(), index).ptr;
  out.clear();
  out.reserve(job.size() + group.size() + 3 + static_cast<std::size_t>(end - digits.data()));
  out.append(job).append(1, '.').append(group).append(1, '[');
  out.append(digits.data(), end).append(1, ']');
}

AllocResources AllocResources::of(const Allocation& alloc) {
  return {alloc.task_resources.resolved(), alloc.shared.resolved(), alloc.held.resolved()};
}

bool AllocResources::are_those_of(const Allocation& alloc) const {
  return shared == alloc.shared && tasks == alloc.task_resources && held == alloc.held;
}

bool AllocBatch::is_that_of(const Allocation& alloc) const {
  return job == alloc.job && job_version == alloc.job_version && eval_id == alloc.eval_id &&
         task_group == alloc.task_group && job_id == alloc.job_id && ns == alloc.ns &&
         deployment_id == alloc.deployment_id;
}

AllocId AllocPlace::text_id() const {
  AllocId out;
  key().write(out.text);
  return out;
}

void AllocPlace::write_name(std::string& out) const {
  if (odd && odd->name) {
    out = *odd->name;
    return;
  }
  write_derived_name(batch->job_id.text, batch->task_group, name_index, out);
}

std::shared_ptr<const AllocPlace> make_place(const Allocation& alloc, std::shared_ptr<const AllocBatch> batch,
                                             std::shared_ptr<const AllocNode> node, bool written) {
  auto out = std::make_shared<AllocPlace>();
  const auto id = to_binary(alloc.id.text);
  const auto index = derived_index(alloc);
  out->id = id.value_or(BinaryId{});
  out->name_index = index.value_or(0);
  if (!id || !index) {
    auto odd = std::make_unique<AllocPlace::Odd>();
    if (!id) odd->id = alloc.id.text;
    if (!index) odd->name = alloc.name;
    out->odd = std::move(odd);
  }
  out->has_metrics = !alloc.metrics.empty();
  // Without a disk, what is deferred is another cluster's. It stays readable, and is left unread.
  const bool unread = !batch->disk && alloc.shared.is_deferred();
  out->own_resources = unread || !batch->resources.are_those_of(alloc);
  out->reserves = unread || !alloc.held.empty() || !alloc.shared->networks.empty() ||
                  std::ranges::any_of(*alloc.task_resources,
                                      [](const auto& task) { return !task.second.networks.empty(); });
  if (written ? out->own_resources && !alloc.client_terminal() : out->own_resources || out->has_metrics) {
    AllocDoc doc{.metrics = std::nullopt, .resources = {alloc.task_resources, alloc.shared, alloc.held}};
    if (!unread) doc.resources = AllocResources::of(alloc);
    if (!written) doc.metrics = batch->disk ? alloc.metrics.resolved() : alloc.metrics;
    out->doc = std::make_shared<const AllocDoc>(std::move(doc));
  }
  out->batch = std::move(batch);
  out->node = std::move(node);
  return out;
}

RecordOfAlloc make_record(const Allocation& alloc, std::shared_ptr<const AllocPlace> place, SharedBytes notes,
                          bool written) {
  auto out = std::make_shared<AllocRecord>();
  const auto& batch = *place->batch;
  out->create_index = alloc.create_index;
  out->modify_index = alloc.modify_index;
  out->alloc_modify_index = alloc.alloc_modify_index;
  out->create_time = alloc.create_time;
  out->modify_time = alloc.modify_time;
  out->desired_status = alloc.desired_status;
  out->client_status = alloc.client_status;
  out->traits = alloc.task_states.traits();
  out->migrates = batch.migrates;
  out->may_wait =
      batch.has_volumes || !alloc.previous_allocation.empty() || !alloc.preempted_allocations.empty();
  out->replaced = !alloc.next_allocation.empty();
  out->reserves = place->reserves;
  out->canary = alloc.health.canary;
  out->judged = alloc.health.healthy.has_value();
  out->healthy = alloc.is_healthy();
  out->health_at = alloc.health.at;
  out->health_index = alloc.health.modify_index;
  out->transition = transition_bits(alloc.desired_transition);
  out->notes = std::move(notes);
  if (out->traits != 0 && (!written || states_are_watched(*out)))
    out->states =
        std::make_shared<const PackedStates>(batch.disk ? alloc.task_states.resolved() : alloc.task_states);
  out->place = std::move(place);
  return out;
}

bool is_place_of(const AllocPlace& place, const Allocation& alloc) {
  if (!place.batch->is_that_of(alloc) || place.node->id != alloc.node_id ||
      place.node->name != alloc.node_name)
    return false;
  if (place.odd && place.odd->name ? *place.odd->name != alloc.name
                                   : derived_index(alloc) != place.name_index)
    return false;
  const auto* const doc = place.doc.get();
  const bool same_metrics = place.has_metrics
                                ? reads_from(alloc.metrics.source(BulkReader::metrics), place) ||
                                      (doc != nullptr && doc->metrics && *doc->metrics == alloc.metrics)
                                : alloc.metrics.empty();
  if (!same_metrics) return false;
  if (!place.own_resources) return place.batch->resources.are_those_of(alloc);
  if (doc != nullptr) return doc->resources.are_those_of(alloc);
  return reads_from(alloc.task_resources.source(BulkReader::tasks), place) &&
         reads_from(alloc.shared.source(BulkReader::shared), place) &&
         reads_from(alloc.held.source(BulkReader::held), place);
}

void drop_bulk(const AllocRecord& record) {
  const auto& place = *record.place;
  if (record.states && !states_are_watched(record)) set_guarded(place, record.states, StatesPtr());
  if (!place.doc) return;
  if (!place.own_resources || record.client_terminal())
    set_guarded(place, place.doc, DocPtr());
  else if (place.doc->metrics)
    set_guarded(place, place.doc,
                std::make_shared<const AllocDoc>(AllocDoc{std::nullopt, place.doc->resources}));
}

void recall_bulk(const AllocRecord& record, bool whole) {
  const auto& place = *record.place;
  const bool lacks_states = record.traits != 0 && !record.states;
  const bool lacks_doc =
      whole && (place.has_metrics || place.own_resources) && !(place.doc && place.doc->metrics);
  if (!lacks_states && !lacks_doc) return;
  auto read = place.batch->disk->read(place.text_id());
  if (!read.ok()) cannot_read(place, read.error());
  if (lacks_doc) set_guarded(place, place.doc, doc_in(*read));
  if (lacks_states)
    set_guarded(place, record.states, std::make_shared<const PackedStates>(row_of(record, read).task_states));
}

void unpack(const RecordOfAlloc& record, Allocation& out) {
  const auto& place = *record->place;
  const auto& batch = *place.batch;
  place.key().write(out.id.text);
  place.write_name(out.name);
  out.node_id = place.node->id;
  out.node_name = place.node->name;
  out.ns = batch.ns;
  out.eval_id = batch.eval_id;
  out.job_id = batch.job_id;
  out.job = batch.job;
  out.job_version = batch.job_version;
  out.task_group = batch.task_group;
  out.deployment_id = batch.deployment_id;
  out.desired_status = record->desired_status;
  out.client_status = record->client_status;
  out.desired_transition = transition_from(record->transition);
  out.health = {.healthy = record->judged ? std::optional(bool{record->healthy}) : std::nullopt,
                .canary = record->canary,
                .at = record->health_at,
                .modify_index = record->health_index};
  out.create_index = record->create_index;
  out.modify_index = record->modify_index;
  out.alloc_modify_index = record->alloc_modify_index;
  out.create_time = record->create_time;
  out.modify_time = record->modify_time;
  unpack_notes(record->notes, out);
  unpack_bulk(record, out);
}

AllocPtr unpack(const RecordOfAlloc& record) {
  auto out = std::make_shared<Allocation>();
  unpack(record, *out);
  return out;
}

}  // namespace core::model

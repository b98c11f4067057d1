// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/alloc_notes.h"

#include "core/base/binary.h"
#include "core/model/cluster/binary_id.h"

namespace core::model {
namespace {

enum NotedId : std::uint8_t { kNoId, kBinaryId, kTextId };

template <class Tag>
void note_id(Writer& w, const Id<Tag>& id) {
  if (id.empty()) return w.u8(kNoId);
  const auto binary = to_binary(id.text);
  w.u8(binary ? kBinaryId : kTextId);
  if (!binary) return w.string(id.text);
  w.u64(binary->high);
  w.u64(binary->low);
}

ByteView noted_text(Reader& r) { return r.string(r.remaining()).value(); }

template <class AnyId>
AnyId noted_id(Reader& r) {
  AnyId out;
  const auto form = r.u8().value();
  if (form == kTextId) out.text = noted_text(r);
  if (form == kBinaryId) {
    const auto high = r.u64().value();
    write_text({high, r.u64().value()}, out.text);
  }
  return out;
}

bool has_links(const Allocation& alloc) {
  return !alloc.previous_allocation.empty() || !alloc.next_allocation.empty() ||
         !alloc.preempted_by.empty() || !alloc.followup_eval.empty() ||
         !alloc.preempted_allocations.empty() || alloc.reschedule_tracker;
}

void note_links(Writer& w, const Allocation& alloc) {
  note_id(w, *alloc.previous_allocation);
  note_id(w, *alloc.next_allocation);
  note_id(w, *alloc.preempted_by);
  note_id(w, *alloc.followup_eval);
  w.u32(static_cast<std::uint32_t>(alloc.preempted_allocations.size()));
  for (const auto& id : alloc.preempted_allocations) note_id(w, id);
  if (!alloc.reschedule_tracker) return;
  w.u32(static_cast<std::uint32_t>(alloc.reschedule_tracker->events.size()));
  for (const auto& [time, previous_alloc, previous_node, delay] : alloc.reschedule_tracker->events) {
    w.i64(time.ns);
    note_id(w, previous_alloc);
    note_id(w, previous_node);
    w.i64(delay.count());
  }
}

void unpack_links(Reader& r, Allocation& out) {
  out.previous_allocation = noted_id<AllocId>(r);
  out.next_allocation = noted_id<AllocId>(r);
  out.preempted_by = noted_id<AllocId>(r);
  out.followup_eval = noted_id<EvalId>(r);
  out.preempted_allocations.resize(r.u32().value());
  for (auto& id : out.preempted_allocations) id = noted_id<AllocId>(r);
  if (r.remaining() == 0) return;
  out.reschedule_tracker = RescheduleTracker{std::vector<RescheduleEvent>(r.u32().value())};
  for (auto& event : out.reschedule_tracker->events) {
    event.time.ns = r.i64().value();
    event.previous_alloc = noted_id<AllocId>(r);
    event.previous_node = noted_id<NodeId>(r);
    event.delay = Duration(r.i64().value());
  }
}

}  // namespace

SharedBytes NotePacker::pack(const Allocation& alloc) {
  const bool linked = has_links(alloc);
  if (!linked && alloc.desired_description.empty() && alloc.client_description.empty()) return {};
  Writer w;
  w.string(*alloc.desired_description);
  w.string(alloc.client_description);
  if (linked) {
    note_links(w, alloc);
    return SharedBytes(w.bytes());
  }
  for (const auto& known : recent_)
    if (known.view() == w.bytes()) return known;
  oldest_ = (oldest_ + 1) % recent_.size();
  return recent_[oldest_] = SharedBytes(w.bytes());
}

void unpack_notes(const SharedBytes& notes, Allocation& out) {
  out.desired_description = {};
  out.client_description.clear();
  out.previous_allocation = out.next_allocation = out.preempted_by = {};
  out.followup_eval = {};
  out.preempted_allocations.clear();
  out.reschedule_tracker.reset();
  if (notes.empty()) return;
  Reader r(notes.view());
  out.desired_description = std::string(noted_text(r));
  out.client_description = noted_text(r);
  if (r.remaining() > 0) unpack_links(r, out);
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/assignment_stream.h"

#include <array>
#include <utility>

#include "core/base/limits.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/settings/epochs.h"
#include "core/model/settings/restore_roll.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

// Differs after every change by the servers, and from that of an allocation in a snapshot of another cluster.
// It leaves out the id, which would be one more miss of the cache for each allocation.
std::uint64_t digest_of(const model::AllocBrief& alloc) {
  const std::array parts{alloc.create_index.value, alloc.alloc_modify_index.value,
                         static_cast<std::uint64_t>(alloc.create_time.ns)};
  return std::hash<std::string_view>{}({reinterpret_cast<const char*>(parts.data()), sizeof parts});
}

std::optional<model::Predecessor> wait_of(const model::Allocation& alloc, const model::RestoreHold& hold,
                                          const model::StateView& view) {
  auto held = hold.of(alloc);
  return held ? held : model::awaited_predecessor(alloc, view);
}

}  // namespace

std::optional<Assignment> AssignmentStream::next(const model::StateView& view,
                                                 const std::string& host_volumes) {
  const auto is_new = [this](const model::AllocBrief& alloc) {
    return !sent_ || alloc.create_index > sent_->index;
  };
  std::uint64_t of_old = 0, of_new = 0;
  const model::RestoreHold hold(view, node_);
  // Only those that may wait or keep data.
  const auto allocs = view.pick_on(node_, [&](const model::AllocBrief& alloc) {
    (is_new(alloc) ? of_new : of_old) += digest_of(alloc);
    const bool may_wait = alloc.may_wait && alloc.client_status == model::ClientStatus::pending;
    return alloc.may_keep_data || (!alloc.terminal() && (hold.may_hold() || may_wait));
  });
  const auto epochs = view.record(model::kEpochsRecord);
  const auto epoch = epochs ? epochs->create_index : Index{};
  const bool only_added = sent_ && sent_->digest == of_old && epoch <= sent_->index;
  std::map<AllocId, model::Predecessor> waits;
  for (const auto& alloc : allocs)
    if (auto predecessor = wait_of(*alloc, hold, view)) waits.emplace(alloc->id, std::move(*predecessor));
  std::vector<AllocId> kept;
  copying_ = false;
  for (const auto& alloc : allocs) {
    const auto data = model::hand_over_of(*alloc, view);
    if (data != model::HandOver::none || model::has_data_left_behind(*alloc, view)) kept.push_back(alloc->id);
    copying_ = copying_ || data == model::HandOver::copying;
  }
  const auto images = first_text(&Feature::server, &FeatureTable::stamp_images, view, node_);
  const bool same_images = std::exchange(images_, images) == images;
  if (same_images && only_added && of_new == 0 && waits == waits_ && kept == kept_ &&
      sent_->host_volumes == host_volumes)
    return std::nullopt;
  Assignment out{
      .index = view.index(), .allocs = {}, .host_volumes = host_volumes, .added = only_added && additions_};
  view.each_brief_on(node_, [&](const model::AllocBrief& alloc) {
    if (!out.added || is_new(alloc))
      out.allocs.emplace_hint(out.allocs.end(), alloc.id(), alloc.alloc_modify_index);
  });
  out.waits = waits;
  out.epoch = epoch;
  out.images = images;
  out.kept = kept;
  kept_ = std::move(kept);
  waits_ = std::move(waits);
  sent_ = {view.index(), of_old + of_new, host_volumes};
  return out;
}

std::vector<model::AllocPtr> allocs_to_send(const FetchAllocs& asked, const model::StateView& view) {
  std::vector<model::AllocPtr> out;
  for (const auto& id : asked.allocs) {
    auto alloc = view.alloc(id);
    if (alloc && alloc->node_id == asked.node) out.push_back(std::move(alloc));
  }
  return out;
}

void complete(Assignment& item, std::map<AllocId, Index>& whole) {
  if (std::exchange(item.added, false)) item.allocs.merge(whole);
  whole = item.allocs;
}

}  // namespace core::server

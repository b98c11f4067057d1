// SPDX-License-Identifier: MPL-2.0
// The draft's allocations, and what their changes do to the counts of their jobs.
#include <algorithm>
#include <memory>
#include <utility>

#include "core/model/alloc/absence.h"
#include "core/model/settings/cluster_level.h"
#include "store/state/apply/draft.h"
#include "store/state/apply/marks.h"
#include "store/state/apply/summary.h"

namespace store::state {
namespace {

// Views and drafts make their allocations without `const`. The cast changes the count of references, which
// orders the caller's writes after the reads of threads that have dropped theirs.
std::shared_ptr<model::Allocation> writable(const model::AllocPtr& alloc) {
  if (alloc.use_count() == 1) return std::const_pointer_cast<model::Allocation>(alloc);
  return std::make_shared<model::Allocation>(*alloc);
}

}  // namespace

void Draft::put(model::Allocation next, const model::AllocPtr& before, Extent extent, bool server_side) {
  ASSERT(next.job != nullptr);
  next.modify_index = index_;
  next.modify_time = time_;
  next.create_index = before ? before->create_index : index_;
  next.create_time = before ? before->create_time : time_;
  if (server_side) next.alloc_modify_index = index_;
  const bool joins = !before || *before->deployment_id != *next.deployment_id;
  count_deployed(next, joins, joins ? std::nullopt : before->health.healthy);
  const auto key = next.job_key();
  auto& book = touch_job(key);
  book.count(next);
  if (before) (belongs_to(*before, key) ? book : books_.jobs[before->job_key()]).discount(*before);
  if (is_counted(next, book) &&
      (before ? on_moved(book.summary, before->client_status, next) : on_placed(book.summary, next)))
    summary_changed(key, book);
  if (before && before->job != next.job) forget_versions(key, book);
  const model::AllocPtr now = std::make_shared<model::Allocation>(std::move(next));
  note(dirty_.allocs, now->id, before, now, extent);
  touch_table(Table::allocs);
  emit(model::AllocChanged{now, server_side});
  if (now->client_terminal()) drop_services(now->id);
  if (model::is_spared(*now) && before && !model::is_spared(*before)) touch_spared_services(now->id);
}

void Draft::put_report(model::AllocPtr stored, Extent extent,
                       const std::function<void(model::Allocation&)>& report) {
  auto& mark = note(dirty_.allocs, stored->id, stored, nullptr, extent);  // drops the draft's own reference
  const auto alloc = writable(std::exchange(stored, nullptr));
  const auto status = alloc->client_status;
  const bool was_spared = model::is_spared(*alloc);
  const auto healthy = alloc->health.healthy;
  const auto key = alloc->job_key();
  auto& book = touch_job(key);
  book.discount(*alloc);
  report(*alloc);
  alloc->modify_index = index_;
  alloc->modify_time = time_;
  count_deployed(*alloc, false, healthy);
  book.count(*alloc);
  if (status != alloc->client_status && is_counted(*alloc, book) && on_moved(book.summary, status, *alloc))
    summary_changed(key, book);
  mark.now = alloc;
  touch_table(Table::allocs);
  emit(model::AllocChanged{alloc, false});
  if (alloc->client_terminal()) drop_services(alloc->id);
  if (was_spared && !model::is_spared(*alloc)) touch_spared_services(alloc->id);
}

// They are hidden while their allocation is spared, so their watchers must wake.
void Draft::touch_spared_services(const core::AllocId& alloc) {
  if (model::stored_level(record(model::kLevelRecord)) < core::kLevel6) return;
  for (const auto& service : services_of(alloc)) put(*service, true);
}

void Draft::remove(const model::AllocPtr& gone) {
  const auto key = gone->job_key();
  auto& book = touch_job(key);
  if (is_counted(*gone, book) && on_forgotten(book.summary, *gone)) summary_changed(key, book);
  book.discount(*gone);
  forget_versions(key, book);
  note(dirty_.allocs, gone->id, gone, nullptr, Extent::whole);
  touch_table(Table::allocs);
  emit(model::AllocRemoved{gone->id, gone->node_id, key});
  drop_services(gone->id);
}

bool Draft::is_counted(const model::Allocation& alloc, const JobBook& book) const {
  return job(alloc.job_key()) != nullptr && alloc.create_index >= book.summary.create_index;
}

std::vector<model::AllocPtr> Draft::allocs_of(const model::JobKey& job) const {
  auto out = before_.allocs_of(job);
  std::erase_if(out, [&](const auto& alloc) { return dirty_.allocs.contains(alloc->id); });
  for (const auto& [id, mark] : dirty_.allocs)
    if (mark.now && belongs_to(*mark.now, job)) out.push_back(mark.now);
  return out;
}

// Allocations never change their node.
void Draft::each_alloc_on(const core::NodeId& node,
                          const std::function<void(const model::Allocation&)>& visit) const {
  for (const auto& alloc : before_.pick_on(node, model::holds_room))
    if (!dirty_.allocs.contains(alloc->id)) visit(*alloc);
  for (const auto& [id, mark] : dirty_.allocs)
    if (mark.now && mark.now->node_id == node && !mark.now->client_terminal()) visit(*mark.now);
}

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
// Briefs for the views that have whole allocations, and what every view makes of its briefs.
#include <algorithm>

#include "core/model/view.h"

namespace core::model {
namespace {

class BriefOfWhole final : public AllocBrief {
 public:
  explicit BriefOfWhole(const AllocPtr& alloc) : alloc_(alloc) {
    desired_status = alloc->desired_status;
    client_status = alloc->client_status;
    create_index = alloc->create_index;
    modify_index = alloc->modify_index;
    alloc_modify_index = alloc->alloc_modify_index;
    create_time = alloc->create_time;
  }
  AllocId id() const override { return alloc_->id; }
  AllocPtr make() const override { return alloc_; }
  const Allocation& read() const override { return *alloc_; }

 private:
  const AllocPtr& alloc_;
};

template <class Each>
std::vector<AllocPtr> picked(const PickAlloc& pick, Each each) {
  std::vector<AllocPtr> out;
  each([&](const AllocBrief& alloc) {
    if (pick(alloc)) out.push_back(alloc.make());
  });
  const auto in_order = [](const AllocPtr& a, const AllocPtr& b) { return a->id < b->id; };
  if (!std::is_sorted(out.begin(), out.end(), in_order)) std::sort(out.begin(), out.end(), in_order);
  return out;
}

}  // namespace

void visit_brief(const AllocPtr& alloc, const VisitBrief& visit) { visit(BriefOfWhole(alloc)); }

void StateView::each_brief_on(const NodeId& node, const VisitBrief& visit) const {
  for (const auto& alloc : allocs_on(node)) visit_brief(alloc, visit);
}
void StateView::each_brief_of(const JobKey& job, const VisitBrief& visit) const {
  for (const auto& alloc : allocs_of(job)) visit_brief(alloc, visit);
}
void StateView::each_brief_of(const EvalId& eval, const VisitBrief& visit) const {
  for (const auto& alloc : allocs_of(eval)) visit_brief(alloc, visit);
}

std::vector<AllocPtr> StateView::pick_on(const NodeId& node, const PickAlloc& pick) const {
  return picked(pick, [&](const VisitBrief& visit) { each_brief_on(node, visit); });
}
std::vector<AllocPtr> StateView::pick_of(const JobKey& job, const PickAlloc& pick) const {
  return picked(pick, [&](const VisitBrief& visit) { each_brief_of(job, visit); });
}
std::vector<AllocPtr> StateView::pick_of(const EvalId& eval, const PickAlloc& pick) const {
  return picked(pick, [&](const VisitBrief& visit) { each_brief_of(eval, visit); });
}

}  // namespace core::model

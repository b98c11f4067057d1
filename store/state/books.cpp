// SPDX-License-Identifier: MPL-2.0
#include "store/state/books.h"

#include <algorithm>

#include "core/base/assert.h"

namespace store::state {

Version* JobBook::version(Index job_modify_index) {
  const auto at =
      std::lower_bound(versions.begin(), versions.end(), job_modify_index,
                       [](const Version& v, Index wanted) { return v.job_modify_index < wanted; });
  return at != versions.end() && at->job_modify_index == job_modify_index ? &*at : nullptr;
}

void JobBook::count(const model::Evaluation& eval) {
  ++evals;
  if (!eval.terminal()) ++live_evals;
  if (eval.status == model::EvalStatus::blocked) blocked.insert(eval.id);
}

void JobBook::discount(const model::Evaluation& eval) {
  ASSERT(evals > 0);
  --evals;
  if (!eval.terminal()) --live_evals;
  if (eval.status == model::EvalStatus::blocked) blocked.erase(eval.id);
}

void JobBook::count(const model::Allocation& alloc) {
  count(alloc.job->job_modify_index, 1, alloc.terminal() ? 0 : 1);
}

void JobBook::count(Index job_modify_index, std::uint32_t added, std::uint32_t live) {
  allocs += added;
  live_allocs += live;
  auto* const placed_from = version(job_modify_index);
  ASSERT(placed_from != nullptr);
  placed_from->allocs += added;
}

void JobBook::discount(const model::Allocation& alloc) {
  ASSERT(allocs > 0);
  --allocs;
  if (!alloc.terminal()) --live_allocs;
  auto* const placed_from = version(alloc.job->job_modify_index);
  ASSERT(placed_from != nullptr);
  --placed_from->allocs;
}

model::JobStatus derive_status(const model::Job& job, const JobBook& book, std::size_t evals_coming) {
  const bool lasting = job.type == core::model::JobType::system || job.starts_others();
  if (lasting) return job.stop ? model::JobStatus::dead : model::JobStatus::running;
  if (book.live_allocs > 0) return model::JobStatus::running;
  if (book.live_evals + evals_coming > 0) return model::JobStatus::pending;
  if (book.allocs + book.evals > 0) return model::JobStatus::dead;
  return job.status == model::JobStatus::dead ? model::JobStatus::dead : model::JobStatus::pending;
}

}  // namespace store::state

// SPDX-License-Identifier: MPL-2.0
// The remedy for a job that cannot be placed because of where its volumes are.
#include "core/features/volumes/model/drained_volumes.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/health/feature_table.h"

namespace core {
namespace {

std::string remedy_for_volumes(const model::StateView& view, const model::Job& job,
                               const std::vector<const model::TaskGroup*>& unplaced) {
  if (auto lost = health::lost_volumes_remedy(view, job, unplaced); !lost.empty()) return lost;
  const auto split = health::split_volumes_remedy(view, job, unplaced);
  return split.empty() ? health::drained_volumes_remedy(view, job, unplaced)
                       : "Bring its volumes together; " + split;
}

}  // namespace

extern const health::FeatureTable kVolumesHealth{.placement_remedy = remedy_for_volumes};

}  // namespace core

// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/deployment.h"

#include <algorithm>

namespace core::model {

std::string running_description(const Deployment& deployment) {
  const auto any = [&](auto wanted) {
    return std::any_of(deployment.groups.begin(), deployment.groups.end(),
                       [&](const auto& item) { return wanted(item.second); });
  };
  if (!any([](const DeployedGroup& group) { return group.awaits_promotion(); })) return deployment::kRunning;
  const bool by_hand =
      any([](const DeployedGroup& group) { return group.awaits_promotion() && !group.auto_promote; });
  return by_hand ? deployment::kNeedsPromotion : deployment::kPromotesItself;
}

}  // namespace core::model

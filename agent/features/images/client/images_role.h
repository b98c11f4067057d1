// SPDX-License-Identifier: MPL-2.0
// The part of the feature `images` in a client: the depot of pushed images, and lookups of names.
#pragma once

#include "agent/client/feature_role.h"
#include "agent/features/images/client/depot_role.h"
#include "agent/features/images/client/lookups.h"

namespace agent::client::images {

class ImagesRole final : public FeatureRole {
 public:
  ImagesRole(const RoleContext& context, NodeAdditions& additions);

  void attach(const NodeParts& node) override;
  void detach() override;

  DepotRole& depot() { return depot_; }
  // See ImageLookups::poll().
  core::model::ImageLookupState look_up(const std::string& ns, const core::model::ImageLookup& asked);

 private:
  DepotRole depot_;
  NodeDriver* node_ = nullptr;
  // Destroyed in detach(), since they hold images of the node's drivers.
  std::optional<ImageLookups> lookups_;
};

}  // namespace agent::client::images

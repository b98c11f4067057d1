// SPDX-License-Identifier: MPL-2.0
// Chooses the nodes that keep the copies of a pushed image.
#pragma once

#include <optional>

#include "core/features/images/model/event_images.h"
#include "core/features/images/model/lookup.h"
#include "core/features/images/model/user_api.h"
#include "core/model/settings/pool_settings.h"
#include "core/model/view.h"

namespace core::server {

// The nodes for the images of one namespace.
class ImagePlaces {
 public:
  // `view` must outlive the object.
  ImagePlaces(const model::StateView& view, std::string ns);

  // Only nodes on which the namespace may run jobs get to see its images.
  bool allows(const model::Node& node) const;
  // Whether a copy on the node counts toward model::kImageCopies.
  bool suits(const model::Node& node) const { return node.takes_work() && allows(node); }
  // The best node that is not in `taken`; null if there is none. All images of a namespace prefer the same
  // nodes, so that they share their layers.
  model::NodePtr best(const std::vector<model::ImageCopy>& taken) const;

 private:
  const model::StateView& view_;
  std::string ns_;
  std::optional<model::NamespacePools> pools_;  // unset: the namespace is missing or cannot be read
};

// The nodes that are up and may have all of the image: those with a complete copy, and some that run it.
std::vector<model::NodePtr> image_holders(const model::StateView& view, const model::PushedImage& image);

// The change that brings the image closer to model::kImageCopies complete copies on nodes that stay. Unset if
// none is needed or possible now. A copy is given up only when that many others are complete.
std::optional<model::ImageCopiesChanged> repair_copies(const model::StateView& view,
                                                       const model::PushedImage& image);
bool has_all_copies(const model::StateView& view, const model::PushedImage& image);

// Checks the name, the content and the limits of the namespace. Returns the name as it is stored.
Result<std::string> check_push(const model::StateView& view, const std::string& ns,
                               const model::ImagePush& push);
// Chooses the node that has most of the content already.
Result<model::ImagePushPlan> plan_push(const model::StateView& view, const std::string& ns,
                                       const model::ImagePush& push);

// Chooses the node that answers, and sets `asked.pushed`.
Result<model::NodePtr> plan_lookup(const model::StateView& view, const std::string& ns,
                                   model::ImageLookup& asked);

}  // namespace core::server

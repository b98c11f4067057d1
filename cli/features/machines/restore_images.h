// SPDX-License-Identifier: MPL-2.0
// Brings the pushed images of a backup to the new machine's node. An image that fails is named in a warning,
// and does not keep the cluster from coming back.
#pragma once

#include <vector>

#include "cli/features/machines/backup_source.h"
#include "core/features/images/model/pushed_image.h"

namespace cli::enroll {

struct SentImages {
  core::NodeId node;
  std::vector<core::model::PushedImage> images;
};
// Call it before the state is restored, so that no task finds its image missing.
core::Result<SentImages> send_images(const Call& call, const Api& api, const Backup& backup);
// Records in the restored state that the node has the images.
void announce_images(const Call& call, const Api& api, const SentImages& sent);

}  // namespace cli::enroll

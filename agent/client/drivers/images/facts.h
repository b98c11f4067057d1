// SPDX-License-Identifier: MPL-2.0
// The answer of Driver::look_up().
#pragma once

#include "core/model/image/content.h"
#include "core/oci/manifest.h"

namespace agent::client::images {

inline core::model::ImageFacts facts_of(std::string digest, const core::oci::ImageConfig& config) {
  core::model::ImageFacts out{std::move(digest)};
  for (const auto& [path, nothing] : config.volumes) out.volumes.push_back(path);
  return out;
}

}  // namespace agent::client::images

// SPDX-License-Identifier: MPL-2.0
#include "core/model/image/content.h"

#include <algorithm>

#include "core/base/digests/digest.h"

namespace core::model {

std::vector<ImageBlob> ImageContent::blobs() const {
  std::vector<ImageBlob> out{config};
  for (const auto& layer : layers)
    if (std::ranges::find(out, layer) == out.end()) out.push_back(layer);
  return out;
}

std::uint64_t ImageContent::bytes() const {
  std::uint64_t sum = 0;
  for (const auto& blob : blobs()) sum += blob.size;
  return sum;
}

std::string ImageContent::digest() const {
  auto text = config.digest + " " + std::to_string(config.size) + "\n";
  for (const auto& layer : layers) text += layer.digest + " " + std::to_string(layer.size) + "\n";
  return "sha256:" + hex(sha256(text));
}

}  // namespace core::model

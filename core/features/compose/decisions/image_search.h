// SPDX-License-Identifier: MPL-2.0
// Chooses the nodes that are asked to look up an image, and the response that counts. Several nodes are
// tried, because an image may exist only in the engine of one node.
#pragma once

#include <optional>

#include "core/features/images/model/lookup.h"

namespace core::compose {

class ImageSearch {
 public:
  explicit ImageSearch(model::ImageLookup asked) : asked_(std::move(asked)) {}

  const model::ImageLookup& request() const { return asked_; }
  // Handles the final response to request(). Returns nothing if the caller must send request() again. If all
  // nodes fail, the result is the error of the first.
  std::optional<Result<model::ImageLookupState>> take(const Result<model::ImageLookupState>& answer);

 private:
  model::ImageLookup asked_;
  std::optional<Error> first_;
  int tries_ = 0;
};

}  // namespace core::compose

// SPDX-License-Identifier: MPL-2.0
// Which nodes are asked for an image, and which answer counts. An image may be in the engine of only one
// node.
#pragma once

#include <optional>

#include "core/features/images/model/lookup.h"

namespace core::compose {

class ImageSearch {
 public:
  explicit ImageSearch(model::ImageLookup asked) : asked_(std::move(asked)) {}

  const model::ImageLookup& request() const { return asked_; }
  // Takes the finished answer to request(). Unset: send request() again. If all nodes fail, the error is the
  // first one's.
  std::optional<Result<model::ImageLookupState>> take(const Result<model::ImageLookupState>& answer);

 private:
  model::ImageLookup asked_;
  std::optional<Error> first_;
  int tries_ = 0;
};

}  // namespace core::compose

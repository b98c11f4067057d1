// SPDX-License-Identifier: MPL-2.0
// The lookups of images (core/features/images/model/lookup.h) that this node has begun.
#pragma once

#include <list>

#include "agent/client/drivers/images/supply.h"
#include "core/features/images/model/lookup.h"
#include "net/uv/loop.h"

namespace agent::client::images {

class ImageLookups {
 public:
  explicit ImageLookups(net::uv::Loop& loop) : loop_(loop) {}

  // The first call for an id starts the lookup. The call that returns its result also deletes it. The
  // pointers may be null.
  core::model::ImageLookupState poll(const std::string& ns, const core::model::ImageLookup& asked,
                                     Driver* driver, Supply* pushed);

 private:
  struct Lookup {
    std::string ns, key;
    core::model::ImageLookupState state = {};
    std::unique_ptr<SetupStep> work = {};
  };
  LookupOutlets outlets_of(Lookup& lookup);

  net::uv::Loop& loop_;
  std::list<Lookup> lookups_;  // the one that was polled longest ago is first
};

}  // namespace agent::client::images

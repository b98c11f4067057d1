// SPDX-License-Identifier: MPL-2.0
// Keeps only one copy of a job in memory, however many allocations of this node have it, and however often
// the servers sent it.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>

#include "core/model/alloc/alloc.h"

namespace core::client {

class SharedJobs {
 public:
  // The same allocation, with the copy of the job that other allocations of this version and group have.
  model::AllocPtr share(const model::AllocPtr& alloc);

 private:
  using Version = std::tuple<model::JobKey, Index, Index, std::string>;  // created, last changed, group
  std::map<Version, std::weak_ptr<const model::Job>> jobs_;
};

}  // namespace core::client

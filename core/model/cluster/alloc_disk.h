// SPDX-License-Identifier: MPL-2.0
// Where a cluster reads the parts of allocations that it does not keep in memory.
#pragma once

#include <string>

#include "core/model/alloc/alloc.h"

namespace core::model {

// The rows as they were last committed. May be called on any thread. Errc::not_found if there is no row.
class AllocDisk {
 public:
  virtual ~AllocDisk() = default;
  // Without its job.
  virtual Result<Allocation> read(const AllocId& id) const = 0;
  struct States {
    std::string json;  // as the API shows them
    Index modify_index;
  };
  virtual Result<States> read_states(const AllocId& id) const = 0;
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// Where a cluster reads the parts of allocations that it does not keep in memory.
#pragma once

#include <mutex>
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
  // Ends the process, because the row is not what it must be or cannot be read. A view has no way to fail,
  // and must not give a wrong answer.
  virtual void give_up(const AllocId& id, const Error& why) const = 0;
  // Guards the parts that come and go in the records of this batch. It is free in a fork of the process.
  virtual std::mutex& mutex_of(std::uint64_t batch) const = 0;
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// The members of an allocation that are mostly empty or alike, in one block of bytes: its descriptions and
// its links to other objects. The bytes never leave the process.
#pragma once

#include <array>

#include "core/base/containers/shared_bytes.h"
#include "core/model/alloc/alloc.h"

namespace core::model {

class NotePacker {
 public:
  // Allocations that have only descriptions share their blocks.
  SharedBytes pack(const Allocation& alloc);

 private:
  std::array<SharedBytes, 16> recent_;
  std::size_t oldest_ = 0;
};

// Sets all those members.
void unpack_notes(const SharedBytes& notes, Allocation& out);

}  // namespace core::model

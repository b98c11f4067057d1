// SPDX-License-Identifier: MPL-2.0
// Bytes that never change, in one block of memory that copies share. Half the size of a std::string, and
// copied without allocating.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <utility>

#include "core/base/assert.h"
#include "core/base/bytes.h"

namespace core {

class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(ByteView bytes) {
    if (bytes.empty()) return;
    ASSERT(std::in_range<Size>(bytes.size()));
    const auto size = static_cast<Size>(bytes.size());
    auto block = std::make_shared<char[]>(sizeof size + size);
    std::memcpy(block.get(), &size, sizeof size);
    std::ranges::copy(bytes, block.get() + sizeof size);
    block_ = std::move(block);
  }

  ByteView view() const {
    if (empty()) return {};
    Size size = 0;
    std::memcpy(&size, block_.get(), sizeof size);
    return {block_.get() + sizeof size, size};
  }
  bool empty() const { return block_ == nullptr; }
  friend bool operator==(const SharedBytes& a, const SharedBytes& b) { return a.view() == b.view(); }

 private:
  using Size = std::uint32_t;
  std::shared_ptr<const char[]> block_;  // the size, then the bytes
};

}  // namespace core

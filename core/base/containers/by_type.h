// SPDX-License-Identifier: MPL-2.0
// At most one object of each type. The kernel keeps the state of the features in it, without knowing the
// types.
#pragma once

#include <memory>
#include <vector>

#include "core/base/assert.h"

namespace core {

class ByType {
 public:
  // Makes the object at the first call. Its address never changes.
  template <class T>
  T& get() {
    if (void* const found = find(&kTag<T>)) return *static_cast<T*>(found);
    slots_.push_back({&kTag<T>, {new T(), [](void* object) { delete static_cast<T*>(object); }}});
    return *static_cast<T*>(slots_.back().object.get());
  }
  // REQUIRES: the object was made.
  template <class T>
  const T& get() const {
    const void* const found = find(&kTag<T>);
    ASSERT(found != nullptr);
    return *static_cast<const T*>(found);
  }

 private:
  template <class T>
  static constexpr char kTag = 0;  // its address stands for the type
  struct Slot {
    const char* tag;
    std::unique_ptr<void, void (*)(void*)> object;
  };

  void* find(const char* tag) const {
    for (const auto& slot : slots_)
      if (slot.tag == tag) return slot.object.get();
    return nullptr;
  }

  std::vector<Slot> slots_;
};

}  // namespace core

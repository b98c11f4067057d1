// SPDX-License-Identifier: MPL-2.0
// The events of the features, as the kernel sees them. core/model/feature_table.h makes their rows.
#pragma once

#include <any>
#include <cstdint>

#include "core/base/bytes.h"
#include "core/base/containers/opaque.h"
#include "core/base/feature_level.h"
#include "core/base/id.h"
#include "core/base/json.h"
#include "core/base/result.h"

namespace core::model {

class LevelWalk;

// The functions for the field list of a type.
struct Codec {
  Bytes (*encode)(const std::any&);  // as compact JSON
  Result<std::any> (*decode)(json::Value);
  void (*walk_members)(const std::any&, LevelWalk&);
};

struct EventRow {
  std::uint16_t type;
  const char* name;
  FeatureLevel since;
  Codec codec;
  bool spares_nodes;  // it changes no node and no member (core/server/loading.h)

  template <class T>
  static constexpr bool kDescribes = requires {
    T::kType;
    T::kSince;
  };
  template <class T>
  static const EventRow& of() {
    const auto* row = find(T::kType);
    ASSERT(row != nullptr);
    return *row;
  }
  // Null if no feature has an event of this type.
  static const EventRow* find(std::uint16_t type);
};
using FeatureEvent = Opaque<EventRow>;

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the log and the state (core/base/feature.h): its events, and its records.
#pragma once

#include <any>
#include <functional>
#include <span>

#include "core/base/feature.h"
#include "core/model/log/level_walk.h"
#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

template <class T>
inline constexpr Codec kCodecOf{
    [](const std::any& value) -> Bytes { return to_compact_json(std::any_cast<const T&>(value)); },
    [](json::Value text) -> Result<std::any> {
      using core::decode;
      T value;
      TRY(decode(text, value));
      return std::any(std::move(value));
    },
    [](const std::any& value, LevelWalk& walk) { walk.members(std::any_cast<const T&>(value)); }};

template <class T>
concept SparesNodes = T::kSparesNodes;

// An event has kType, kName, kSince and a field list, as those of event.h. It may declare kSparesNodes.
template <class T>
constexpr EventRow event_row() {
  return {T::kType, T::kName, T::kSince, kCodecOf<T>, SparesNodes<T>};
}

// The struct that the records in a place hold.
struct RecordRow {
  RecordPlace place;
  bool single;  // the prefix is the whole name
  std::any (*decode)(const Record&);

  bool has(const Record& record) const {
    return record.kind == place.kind &&
           (single ? record.name == place.prefix : record.name.starts_with(place.prefix));
  }
};
// Empty if the record does not decode: decode_record() then finds the error again.
template <class T>
std::any contents_as(const Record& record) {
  auto decoded = decode_record<T>(record);
  return decoded.ok() ? std::any(std::move(*decoded)) : std::any();
}
template <class T>
constexpr RecordRow record_row() {
  return {T::kPlace, false, contents_as<T>};
}
template <class T>
constexpr RecordRow single_record_row(std::string_view name) {
  return {{.prefix = name}, true, contents_as<T>};
}

struct FeatureTable {
  std::span<const EventRow> events = {};
  std::span<const RecordRow> records = {};
  // Visits each copy of a host volume that may have writes which a restored state does not know. `current` is
  // the state's volume, or null if it has none.
  void (*each_rival_copy)(
      const StateView&,
      const std::function<void(const DynamicHostVolume& copy, const DynamicHostVolume* current)>&) = nullptr;
};

}  // namespace core::model

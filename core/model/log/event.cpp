// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/event.h"

#include "core/base/calls.h"
#include "core/base/limits.h"
#include "core/model/feature_table.h"

template class core::OneOf<core::model::EventKinds>;

namespace core::model {

const EventRow* EventRow::find(std::uint16_t type) {
  return find_row(&Feature::model, &FeatureTable::events,
                  [&](const EventRow& row) { return row.type == type; });
}

std::uint16_t type_of(const Event& event) {
  return event.visit(
      Overloaded{[](const FeatureEvent& e) { return e.row().type; }, [](const auto& e) { return e.kType; }});
}

const char* name_of(const Event& event) {
  return event.visit(
      Overloaded{[](const FeatureEvent& e) { return e.row().name; }, [](const auto& e) { return e.kName; }});
}

std::string_view event_name(std::uint16_t type) {
  std::string_view name;
  EventKinds::each([&]<class T>(std::type_identity<T>) {
    if (T::kType == type) name = T::kName;
  });
  const auto* row = name.empty() ? EventRow::find(type) : nullptr;
  return row != nullptr ? row->name : name;
}

bool is_event_name(std::string_view name) {
  bool known = find_row(&Feature::model, &FeatureTable::events,
                        [&](const EventRow& row) { return row.name == name; }) != nullptr;
  EventKinds::each([&]<class T>(std::type_identity<T>) { known = known || T::kName == name; });
  return known;
}

Bytes encode_payload(const Event& event) {
  return event.visit(Overloaded{[](const FeatureEvent& e) { return e.row().codec.encode(e.value()); },
                                [](const auto& e) -> Bytes { return to_compact_json(e); }});
}

Result<Event> decode_event(std::uint16_t type, ByteView payload) {
  auto event = Event::first_where([&]<class T>(std::type_identity<T>) { return T::kType == type; });
  const auto* row = event ? nullptr : EventRow::find(type);
  if (!event && row == nullptr) return Error{Errc::corrupt, "unknown event type " + std::to_string(type)};
  const auto document = json::parse(payload, {.bytes = limits::kEventBytesMax});
  if (!document.ok()) return Error{Errc::corrupt, document.error().detail};
  if (row != nullptr) event = FeatureEvent(*row, {});
  using core::decode;
  const auto decoded = event->visit(Overloaded{[&](FeatureEvent& e) -> Status {
                                                 TRY(e.value(), row->codec.decode(document->root()));
                                                 return ok_status();
                                               },
                                               [&](auto& e) { return decode(document->root(), e); }});
  if (!decoded.ok()) return Error{Errc::corrupt, decoded.error().detail};
  return std::move(*event);
}

}  // namespace core::model

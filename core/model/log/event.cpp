// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/event.h"

#include "core/base/limits.h"

template class core::OneOf<core::model::EventKinds>;

namespace core::model {

std::uint16_t type_of(const Event& event) {
  return event.visit([](const auto& e) { return e.kType; });
}

const char* name_of(const Event& event) {
  return event.visit([](const auto& e) { return e.kName; });
}

bool is_event_name(std::string_view name) {
  bool known = false;
  EventKinds::each([&]<class T>(std::type_identity<T>) { known = known || T::kName == name; });
  return known;
}

Bytes encode_payload(const Event& event) {
  return event.visit([](const auto& e) { return to_compact_json(e); });
}

Result<Event> decode_event(std::uint16_t type, ByteView payload) {
  auto event = Event::first_where([&]<class T>(std::type_identity<T>) { return T::kType == type; });
  if (!event) return Error{Errc::corrupt, "unknown event type " + std::to_string(type)};
  const auto document = json::parse(payload, {.bytes = limits::kEventBytesMax});
  if (!document.ok()) return Error{Errc::corrupt, document.error().detail};
  using core::decode;
  const auto decoded = event->visit([&](auto& e) { return decode(document->root(), e); });
  if (!decoded.ok()) return Error{Errc::corrupt, decoded.error().detail};
  return std::move(*event);
}

}  // namespace core::model

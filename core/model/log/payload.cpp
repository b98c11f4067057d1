// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/payload.h"

#include <utility>

#include "core/base/text/utf8.h"

namespace core::model {
namespace {

constexpr std::string_view kOriginLead = R"({"By":)";

}  // namespace

Bytes with_origin(Bytes object, const Origin& origin) {
  if (origin.empty()) return object;
  // origin_in() looks for the end of the origin, so no text in it may have a brace.
  auto by = to_compact_json(origin);
  for (auto at = by.find('}'); at + 1 < by.size(); at = by.find('}', at)) by.replace(at, 1, "\\u007d");
  object.replace(0, 1, Bytes(kOriginLead) + by + (object == "{}" ? "" : ","));
  return object;
}

Origin origin_in(ByteView object) {
  if (!object.starts_with(kOriginLead)) return {};
  object.remove_prefix(kOriginLead.size());
  auto origin = from_json<Origin>(object.substr(0, object.find("\"}") + 2));
  return origin.ok() ? std::move(*origin) : Origin{};
}

// Encoding replaces invalid UTF-8. The original event would then differ from what the other servers decode,
// so it is not kept, and this server decodes the bytes as well.
Payload to_payload(Event event, const Origin& origin) {
  auto bytes = std::make_shared<const Bytes>(with_origin(encode_payload(event), origin));
  if (bytes->find(utf8::kReplacement) != Bytes::npos) return {std::move(bytes), nullptr};
  return {std::move(bytes), std::make_shared<std::any>(std::move(event))};
}

Result<Event> take_event(std::uint16_t type, ByteView bytes, std::any* decoded) {
  auto* const kept = std::any_cast<Event>(decoded);
  if (kept == nullptr || type_of(*kept) != type) return decode_event(type, bytes);
  Result<Event> event = std::move(*kept);
  decoded->reset();
  return event;
}

}  // namespace core::model

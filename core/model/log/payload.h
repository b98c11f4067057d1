// SPDX-License-Identifier: MPL-2.0
// Events as payloads of log entries. A server that proposes an event keeps it beside the bytes, so that its
// own state machine need not decode them again; decoding takes a third of the time to apply a job's
// registration.
#pragma once

#include <any>
#include <cstdint>
#include <memory>

#include "core/model/log/event.h"
#include "core/model/log/origin.h"

namespace core::model {

struct Payload {
  std::shared_ptr<const Bytes> bytes;
  // Holds the Event until it is taken; null if only the bytes count. Untyped because Raft carries it.
  std::shared_ptr<std::any> decoded;
};

Payload to_payload(Event event, const Origin& origin = {});

// The JSON object of an event or a command with the origin as its first member, "By". Decoders ignore it,
// also those of earlier releases.
Bytes with_origin(Bytes object, const Origin& origin);
// Empty if the object has none.
Origin origin_in(ByteView object);

// The event in `decoded`, if there is one; it is moved out, so a second call decodes the bytes. Errors are
// those of decode_event(). Only one thread at a time may call this for a payload.
Result<Event> take_event(std::uint16_t type, ByteView bytes, std::any* decoded);

}  // namespace core::model

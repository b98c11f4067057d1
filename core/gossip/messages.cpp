// SPDX-License-Identifier: MPL-2.0
// The wire format: a version, then messages, each with its kind and length, so that kinds of a later
// version can be skipped. An exchange is a version, a kind and one body.
#include "core/gossip/messages.h"

#include <limits>

#include "core/base/binary_fields.h"
#include "core/base/limits.h"

namespace core::gossip {
namespace {

constexpr char kVersion = 1;
constexpr std::size_t kHeaderBytes = 3;
// More than any cluster reaches. Below it, next() cannot overflow.
constexpr std::uint64_t kOrdinalMax = std::uint64_t{1} << 62;
// The least size of a record. A count of more records than the remaining bytes can hold is corrupt.
constexpr std::size_t kRecordBytesMin = 40;

Error corrupt(std::string detail) { return {Errc::corrupt, std::move(detail)}; }

}  // namespace

// ---- the types of the fields in messages.h ----

class Out : public Writer {};
class In : public Reader {
 public:
  using Reader::Reader;
};

static void put_text(Out& w, std::string_view text) {
  ASSERT(text.size() <= std::numeric_limits<std::uint16_t>::max());
  w.u16(static_cast<std::uint16_t>(text.size()));
  w.raw(text);
}
static Status get_text(In& r, std::string& out, std::size_t limit) {
  TRY(const auto size, r.u16());
  if (size > limit)
    return Error{Errc::too_large,
                 "gossip message has an oversized string of " + std::to_string(size) + " bytes"};
  TRY(const auto text, r.raw(size));
  out = text;
  return ok_status();
}

// Strings are names, except those in endpoints and tags.
static void put(Out& w, const std::string& name) { put_text(w, name); }
static Status get(In& r, std::string& out) {
  TRY(get_text(r, out, limits::kGossipNameBytesMax));
  return out.empty() ? Status(corrupt("gossip message has an empty member name")) : ok_status();
}

static Status get(In& r, Endpoint& out) {
  TRY(get_text(r, out.ip, limits::kGossipIpBytesMax));
  return get(r, out.port);
}

static void put(Out& w, const Tags& tags) {
  w.u8(static_cast<std::uint8_t>(tags.size()));
  for (const auto& [key, value] : tags) {
    put_text(w, key);
    put_text(w, value);
  }
}
static Status get(In& r, Tags& out) {
  TRY(const auto count, r.u8());
  if (count > limits::kGossipTagsMax) return Error{Errc::too_large, "gossip member has too many tags"};
  std::size_t left = limits::kGossipTagsBytesMax;
  for (unsigned i = 0; i < count; ++i) {
    std::string key, value;
    TRY(get_text(r, key, left));
    left -= key.size();
    TRY(get_text(r, value, left));
    left -= value.size();
    if (!out.emplace(std::move(key), std::move(value)).second)
      return corrupt("gossip member has a duplicate tag");
  }
  return ok_status();
}

template <class Tag>
void put(Out& w, Ordinal<Tag> v) {
  w.u64(v.value);
}
template <class Tag>
Status get(In& r, Ordinal<Tag>& out) {
  TRY(out.value, r.u64());
  return out.value > kOrdinalMax ? Status(corrupt("gossip member's incarnation or time is out of range"))
                                 : ok_status();
}

static void put(Out& w, Condition condition) { w.u8(static_cast<std::uint8_t>(condition)); }
static Status get(In& r, Condition& out) {
  TRY(const auto condition, r.u8());
  if (condition > static_cast<std::uint8_t>(Condition::left))
    return corrupt("gossip member has an unknown status");
  out = static_cast<Condition>(condition);
  return ok_status();
}

static void put(Out& w, const TableDigest& digest) {
  for (const auto word : digest) w.u64(word);
}
static Status get(In& r, TableDigest& out) {
  for (auto& word : out) {
    TRY(word, r.u64());
  }
  return ok_status();
}

static void put(Out& w, const std::vector<Record>& records) {
  w.u32(static_cast<std::uint32_t>(records.size()));
  for (const auto& record : records) put(w, record);
}
static Status get(In& r, std::vector<Record>& out) {
  TRY(const auto count, r.u32());
  if (count == 0) return corrupt("gossip member list does not include its sender");
  if (count > r.remaining() / kRecordBytesMin) return corrupt("gossip member list is truncated");
  for (std::uint32_t i = 0; i < count; ++i) {
    TRY(get(r, out.emplace_back()));
  }
  return ok_status();
}

ByteView packet_start() { return {&kVersion, 1}; }

Bytes encode(const Message& message) {
  Out body;
  std::visit([&](const auto& m) { put(body, m); }, message);
  Out w;
  w.u8(static_cast<std::uint8_t>(message.index()));
  ASSERT(body.bytes().size() <= limits::kGossipPacketBytesMax - kHeaderBytes - 1);
  w.u16(static_cast<std::uint16_t>(body.bytes().size()));
  w.raw(body.bytes());
  return w.take();
}

Result<std::vector<Message>> decode_packet(ByteView bytes) {
  if (bytes.size() > limits::kGossipPacketBytesMax)
    return Error{Errc::too_large, "oversized gossip packet of " + std::to_string(bytes.size()) + " bytes"};
  In r(bytes);
  TRY(const auto version, r.u8());
  if (version != static_cast<std::uint8_t>(kVersion))
    return Error{Errc::unsupported, "unsupported gossip packet version " + std::to_string(version)};
  std::vector<Message> out;
  while (r.remaining() > 0) {
    TRY(const auto kind, r.u8());
    TRY(const auto size, r.u16());
    TRY(const auto body, r.raw(size));
    if (kind >= std::variant_size_v<Message>) continue;
    In inner(body);
    TRY(auto message, get_alternative<Message>(inner, kind));
    out.push_back(std::move(message));
  }
  return out;
}

Bytes encode(const Exchanged& exchanged) {
  Out w;
  w.u8(static_cast<std::uint8_t>(kVersion));
  w.u8(static_cast<std::uint8_t>(exchanged.index()));
  std::visit([&](const auto& m) { put(w, m); }, exchanged);
  return w.take();
}

Result<Exchanged> decode_exchange(ByteView bytes) {
  if (bytes.size() > limits::kGossipExchangeBytesMax)
    return Error{Errc::too_large, "oversized gossip exchange of " + std::to_string(bytes.size()) + " bytes"};
  In r(bytes);
  TRY(const auto version, r.u8());
  if (version != static_cast<std::uint8_t>(kVersion))
    return Error{Errc::unsupported, "unsupported gossip exchange version " + std::to_string(version)};
  TRY(const auto kind, r.u8());
  return get_alternative<Exchanged>(r, kind);
}

Status check(const Alive& alive) {
  if (alive.name.empty() || alive.name.size() > limits::kGossipNameBytesMax)
    return Error{Errc::invalid, "a member's name must have 1 to 128 bytes"};
  if (alive.endpoint.ip.empty() || alive.endpoint.ip.size() > limits::kGossipIpBytesMax)
    return Error{Errc::invalid, "a gossip member's address must be an IP address"};
  std::size_t bytes = 0;
  for (const auto& [key, value] : alive.tags) bytes += key.size() + value.size();
  if (alive.tags.size() > limits::kGossipTagsMax || bytes > limits::kGossipTagsBytesMax)
    return Error{Errc::invalid, "a member's tags have " + std::to_string(bytes) + " bytes, more than " +
                                    std::to_string(limits::kGossipTagsBytesMax)};
  return ok_status();
}

}  // namespace core::gossip

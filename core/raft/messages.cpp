// SPDX-License-Identifier: MPL-2.0
// The wire format: magic, version, kind, term, then the fields of the kind in the order of messages.h.
#include "core/raft/messages.h"

#include <array>

#include "core/base/binary_fields.h"
#include "core/base/limits.h"

namespace core::raft {
namespace {

constexpr std::uint32_t kMagic = 0x5446524e;  // "NRFT"
constexpr std::uint8_t kVersion = 1;
// More than any cluster reaches. Below it, adding to terms and indexes cannot overflow.
constexpr std::uint64_t kOrdinalMax = std::uint64_t{1} << 62;
constexpr std::size_t kConfigurationBytesMax = limits::kRaftPeersMax * (2 * limits::kIdBytesMax + 16) + 16;

// The position of a kind in the variant is its number on the wire: new kinds go at the end.
constexpr std::array<std::string_view, std::variant_size_v<Message>> kNames = {
    "pre-vote-request", "pre-vote-reply", "vote-request", "vote-reply",      "append-request",
    "append-reply",     "append-refusal", "heartbeat",    "heartbeat-reply", "install-request",
    "install-reply",    "timeout-now",    "read-request", "read-reply"};

}  // namespace

// ---- the types of the fields in messages.h ----

class Out : public Writer {};
class In : public Reader {
 public:
  using Reader::Reader;
};

static void put(Out& w, const Digest& digest) { w.raw(digest.view()); }
static Status get(In& r, Digest& out) {
  TRY(const auto raw, r.raw(out.bytes.size()));
  out = Digest::from(raw);
  return ok_status();
}

template <class Tag>
void put(Out& w, Ordinal<Tag> v) {
  w.u64(v.value);
}
template <class Tag>
Status get(In& r, Ordinal<Tag>& out) {
  TRY(out.value, r.u64());
  if (out.value > kOrdinalMax) return Error{Errc::corrupt, "Raft message has a term or index out of range"};
  return ok_status();
}

static void put(Out& w, const std::shared_ptr<const Bytes>& bytes) { w.string(*bytes); }
static Status get(In& r, std::shared_ptr<const Bytes>& out) {
  TRY(const auto bytes, r.string(limits::kAppendBytesMax));
  out = std::make_shared<const Bytes>(bytes);
  return ok_status();
}

static void put(Out& w, const SnapshotMeta& meta) {
  put(w, meta.last);
  put(w, meta.digest);
  put(w, meta.configuration_index);
  w.string(encode(meta.configuration));
}
static Status get(In& r, SnapshotMeta& out) {
  TRY(get(r, out.last));
  TRY(get(r, out.digest));
  TRY(get(r, out.configuration_index));
  TRY(const auto configuration, r.string(kConfigurationBytesMax));
  TRY(out.configuration, decode_configuration(configuration));
  if (out.last.index.value == 0 || out.configuration_index > out.last.index)
    return Error{Errc::corrupt, "Raft message has inconsistent snapshot indexes"};
  return ok_status();
}

static void put(Out& w, const Entry& entry) {  // the index is not sent: the receiver counts from `previous`
  put(w, entry.id.term);
  w.u8(static_cast<std::uint8_t>(entry.kind));
  w.u16(entry.type);
  w.i64(entry.time.ns);
  w.u64(entry.request.high);
  w.u64(entry.request.low);
  put(w, entry.digest);
  w.string(*entry.payload);
}
static Status get(In& r, Entry& out) {
  TRY(get(r, out.id.term));
  TRY(const auto kind, r.u8());
  if (kind > static_cast<std::uint8_t>(EntryKind::command))
    return Error{Errc::corrupt, "Raft message has an unknown kind of entry"};
  out.kind = static_cast<EntryKind>(kind);
  TRY(out.type, r.u16());
  TRY(out.time.ns, r.i64());
  TRY(out.request.high, r.u64());
  TRY(out.request.low, r.u64());
  TRY(get(r, out.digest));
  TRY(const auto payload, r.string(limits::kEventBytesMax));
  out.payload = std::make_shared<const Bytes>(payload);
  return ok_status();
}

static void put(Out& w, const std::vector<Entry>& entries) {
  w.u32(static_cast<std::uint32_t>(entries.size()));
  for (const auto& entry : entries) put(w, entry);
}
static Status get(In& r, std::vector<Entry>& out) {
  TRY(const auto count, r.u32());
  if (count > limits::kAppendBatchEntries)
    return Error{Errc::corrupt, "Raft append message has too many entries"};
  for (std::uint32_t i = 0; i < count; ++i) {
    TRY(get(r, out.emplace_back()));
  }
  return ok_status();
}
static Status get(In& r, AppendRequest& out) {
  TRY(get_fields(r, out));
  auto index = out.previous.index;
  for (auto& entry : out.entries) entry.id.index = index = index.next();
  return ok_status();
}

Term term_of(const Message& message) {
  return std::visit([](const auto& m) { return m.term; }, message);
}

std::string_view name_of(const Message& message) { return kNames[message.index()]; }

Bytes encode(const Message& message) {
  Out w;
  w.u32(kMagic);
  w.u8(kVersion);
  w.u8(static_cast<std::uint8_t>(message.index()));
  std::visit([&](const auto& m) { put(w, m); }, message);
  return w.take();
}

Result<Message> decode_message(ByteView bytes) {
  In r(bytes);
  TRY(const auto magic, r.u32());
  if (magic != kMagic) return Error{Errc::corrupt, "not a Raft message"};
  TRY(const auto version, r.u8());
  if (version != kVersion)
    return Error{Errc::unsupported, "unsupported Raft message version " + std::to_string(version)};
  TRY(const auto kind, r.u8());
  return get_alternative<Message>(r, kind);
}

}  // namespace core::raft

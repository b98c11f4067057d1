// SPDX-License-Identifier: MPL-2.0
#include "store/history/block.h"

#include <algorithm>
#include <unordered_map>

#include "core/base/digests/digest.h"
#include "core/base/id.h"

namespace store::history {
namespace {

using core::Bytes;
using core::ByteView;
using core::history::HistoryEntry;
using core::history::key_of;

constexpr std::size_t kPackedUuidBytes = 16;
constexpr std::size_t kKeyTexts = 4;
constexpr std::uint64_t kKinds = words(core::history::Kind{}).size(), kTurns = 6;

// The first kKeyTexts have the keys.
template <class H>
auto texts_of(H& h) {
  return std::array{&h.id,   &h.job,   &h.node,        &h.because,    &h.name,   &h.ns,
                    &h.what, &h.event, &h.by.accessor, &h.by.address, &h.by.user};
}

// Seven bits a byte, the lowest first.
void put_number(Bytes& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

// Its length plus one and its bytes; or 0 and the bytes of a UUID.
void put_text(Bytes& out, std::string_view text) {
  const bool uuid = core::is_uuid(text);
  put_number(out, uuid ? 0 : text.size() + 1);
  if (!uuid) return static_cast<void>(out.append(text));
  const auto digit = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
  for (std::size_t at = 0; at < text.size(); at += 2) {
    if (text[at] == '-') ++at;
    out += static_cast<char>(digit(text[at]) << 4 | digit(text[at + 1]));
  }
}

// After reading past the end it gives zeros, and `broken` is set.
struct BlockReader {
  ByteView rest;
  bool broken = false;

  ByteView bytes(std::uint64_t size) {
    broken = broken || size > rest.size();
    const auto out = rest.substr(0, size);
    rest.remove_prefix(out.size());
    return out;
  }
  std::uint64_t number() {
    std::uint64_t out = 0;
    for (unsigned shift = 0; shift < 64 && !rest.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(bytes(1).front());
      out |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return out;
    }
    broken = true;
    return 0;
  }
  std::uint64_t number_below(std::uint64_t limit) {
    const auto out = number();
    broken = broken || out >= limit;
    return broken ? 0 : out;
  }
};

// A text as it is stored. Most are never unpacked.
struct StoredText {
  ByteView bytes;
  bool uuid = false, has_key = false;

  std::string text() const {
    if (!uuid) return std::string(bytes);
    auto out = core::hex(bytes);
    for (const std::size_t at : {8, 13, 18, 23}) out.insert(at, 1, '-');
    return out;
  }
};

std::vector<StoredText> read_texts(BlockReader& in, std::string_view key) {
  std::vector<StoredText> texts(in.number_below(in.rest.size()) + 1);  // the first is the empty text
  for (auto& text : std::span(texts).subspan(1)) {
    const auto size = in.number();
    text.uuid = size == 0;
    text.bytes = in.bytes(text.uuid ? kPackedUuidBytes : size - 1);
    text.has_key = text.uuid ? core::hex(text.bytes.substr(0, 4)) == key : key_of(text.bytes) == key;
  }
  return texts;
}

}  // namespace

std::array<std::string_view, 5> keys_of(const HistoryEntry& history_entry) {
  return {key_of(history_entry.id), key_of(history_entry.job), key_of(history_entry.node),
          key_of(history_entry.because), concerns_cluster(history_entry) ? core::history::kClusterKey : ""};
}

// Index and time are stored as differences. One that is negative wraps around, and only takes more bytes.
Bytes encode_block(std::span<const HistoryEntry> history_entries) {
  std::unordered_map<std::string_view, std::uint64_t> numbers(4 * history_entries.size());
  Bytes texts, records;
  std::uint64_t index = 0, time = 0;
  for (const auto& history_entry : history_entries) {
    const auto now = static_cast<std::uint64_t>(history_entry.time.at.ns);
    put_number(records, history_entry.index.value - std::exchange(index, history_entry.index.value));
    put_number(records, now - std::exchange(time, now));
    put_number(records, static_cast<std::uint64_t>(history_entry.kind) * kTurns +
                            static_cast<std::uint64_t>(history_entry.turn));
    put_number(records, history_entry.version ? *history_entry.version + 1 : 0);
    for (const auto* const text : texts_of(history_entry)) {
      if (text->empty()) {
        put_number(records, 0);
        continue;
      }
      const auto [known, fresh] = numbers.try_emplace(*text, numbers.size() + 1);
      if (fresh) put_text(texts, *text);
      put_number(records, known->second);
    }
  }
  Bytes out;
  put_number(out, numbers.size());
  return out + texts + records;
}

core::Result<std::vector<HistoryEntry>> decode_block(ByteView block, std::string_view key) {
  BlockReader in{block};
  const auto texts = read_texts(in, key);
  std::vector<HistoryEntry> out;
  HistoryEntry next;
  const auto members = texts_of(next);
  while (!in.rest.empty() && !in.broken) {
    next.index.value += in.number();
    next.time.at.ns = static_cast<std::int64_t>(static_cast<std::uint64_t>(next.time.at.ns) + in.number());
    const auto sort = in.number_below(kKinds * kTurns);
    const auto version = in.number();
    std::array<const StoredText*, std::tuple_size_v<decltype(members)>> own{};
    for (auto& text : own) text = &texts[in.number_below(texts.size())];
    const bool named =
        std::any_of(own.begin(), own.begin() + kKeyTexts, [](const auto* text) { return text->has_key; });
    if (in.broken || (!named && key != core::history::kClusterKey)) continue;
    next.kind = static_cast<core::history::Kind>(sort / kTurns);
    next.turn = static_cast<core::history::Turn>(sort % kTurns);
    next.version = version == 0 ? std::nullopt : std::optional(version - 1);
    for (std::size_t i = 0; i < own.size(); ++i) *members[i] = own[i]->text();
    if (named || concerns_cluster(next)) out.push_back(next);
  }
  if (in.broken) return core::Error{core::Errc::corrupt, "a block of the history's index cannot be read"};
  return out;
}

}  // namespace store::history

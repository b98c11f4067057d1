// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/wire.h"

#include <linux/limits.h>

#include "core/base/binary.h"

namespace agent::client::copy {
namespace {

using core::Reader;
using core::Result;
using core::Status;
using core::Writer;

// So that no offset in a file overflows.
constexpr std::uint64_t kHighestBlock = INT64_MAX / kBlockBytes - 1;

core::Error garbled() { return {core::Errc::corrupt, "a message of the copy is garbled"}; }

void put_range(Writer& w, const Range& range) {
  for (const auto number : {range.entry, range.from, range.to}) w.u64(number);
}

Status get_range(Reader& r, Range& range) {
  for (auto* number : {&range.entry, &range.from, &range.to}) {
    TRY(*number, r.u64());
  }
  return range.from <= range.to && range.to <= kHighestBlock ? core::ok_status() : garbled();
}

void put_entry(Writer& w, const Entry& entry) {
  for (const auto* text : {&entry.path, &entry.target, &entry.same_as}) w.string(*text);
  for (const auto number : {entry.mode, entry.uid, entry.gid}) w.u32(number);
  w.u64(entry.size);
  for (const auto& time : {entry.modified, entry.accessed}) {
    w.i64(time.seconds);
    w.u32(time.nanoseconds);
  }
  w.u64(entry.attributes.size());
  for (const auto& [name, value] : entry.attributes) {
    w.string(name);
    w.string(value);
  }
}

Status get_entry(Reader& r, Entry& entry) {
  for (auto* text : {&entry.path, &entry.target, &entry.same_as}) {
    TRY(*text, r.string(PATH_MAX));
    if (text->find('\0') != std::string::npos) return garbled();
  }
  for (auto* number : {&entry.mode, &entry.uid, &entry.gid}) {
    TRY(*number, r.u32());
  }
  TRY(entry.size, r.u64());
  for (auto* time : {&entry.modified, &entry.accessed}) {
    TRY(time->seconds, r.i64());
    TRY(time->nanoseconds, r.u32());
  }
  TRY(auto attributes, r.u64());
  for (; attributes > 0; --attributes) {
    TRY(const auto name, r.string(XATTR_NAME_MAX));
    if (name.find('\0') != core::ByteView::npos) return garbled();
    TRY(entry.attributes[std::string(name)], r.string(XATTR_SIZE_MAX));
  }
  return blocks_of(entry.size) <= kHighestBlock ? core::ok_status() : garbled();
}

Status get_part(Reader& r, Part& part) {
  TRY(get_entry(r, part.entry));
  TRY(get_range(r, part.range));
  TRY(auto sums, r.u64());
  for (; sums > 0; --sums) {
    TRY(const auto block, r.u64());
    TRY(const auto sum, r.raw(sizeof(core::Digest)));
    if (block < part.range.from || block >= part.range.to) return garbled();
    part.sums.emplace_hint(part.sums.end(), block, core::Digest::from(sum));
  }
  return core::ok_status();
}

}  // namespace

core::Bytes encode(const Request& request) {
  Writer w;
  w.u8(static_cast<std::uint8_t>(request.kind));
  w.boolean(request.last);
  for (const auto number : {request.pass, request.at.entry, request.at.block}) w.u64(number);
  w.u64(request.roots.size());
  for (const auto& root : request.roots) w.string(root);
  for (const auto& range : request.ranges) put_range(w, range);
  return w.take();
}

Result<Request> decode_request(core::ByteView bytes) {
  Reader r(bytes);
  Request out;
  TRY(const auto kind, r.u8());
  if (kind > static_cast<std::uint8_t>(Request::Kind::end)) return garbled();
  out.kind = static_cast<Request::Kind>(kind);
  TRY(out.last, r.boolean());
  for (auto* number : {&out.pass, &out.at.entry, &out.at.block}) {
    TRY(*number, r.u64());
  }
  TRY(auto roots, r.u64());
  for (; roots > 0; --roots) {
    TRY(out.roots.emplace_back(), r.string(PATH_MAX));
  }
  for (std::uint64_t blocks = 0; r.remaining() > 0;) {
    auto& range = out.ranges.emplace_back();
    TRY(get_range(r, range));
    if ((blocks += range.to - range.from) > kBlocksPerRead) return garbled();
  }
  return out;
}

core::Bytes encode(const Entry& entry) {
  Writer w;
  put_entry(w, entry);
  return w.take();
}

core::Bytes encode(const Batch& batch) {
  Writer w;
  const auto next = batch.next.value_or(Position{});
  for (const auto number : {batch.bytes, next.entry, next.block}) w.u64(number);
  w.boolean(batch.next.has_value());
  for (const auto& part : batch.parts) {
    put_entry(w, part.entry);
    put_range(w, part.range);
    w.u64(part.sums.size());
    for (const auto& [block, sum] : part.sums) {
      w.u64(block);
      w.raw(sum.view());
    }
  }
  return w.take();
}

Result<Batch> decode_batch(core::ByteView bytes) {
  Reader r(bytes);
  Batch out;
  Position next;
  for (auto* number : {&out.bytes, &next.entry, &next.block}) {
    TRY(*number, r.u64());
  }
  TRY(const bool more, r.boolean());
  if (more) out.next = next;
  while (r.remaining() > 0) TRY(get_part(r, out.parts.emplace_back()));
  if (more && out.parts.empty()) return garbled();
  return out;
}

void add_extent(core::Bytes& answer, const Extent& extent) {
  Writer w;
  w.u64(extent.offset);
  w.u32(static_cast<std::uint32_t>(extent.data.size()));
  answer += w.bytes();
  answer += extent.data;
}

Result<std::vector<std::vector<Extent>>> decode_extents(core::ByteView bytes) {
  Reader r(bytes);
  std::vector<std::vector<Extent>> out;
  std::vector<Extent> of_range;
  while (r.remaining() > 0) {
    Extent extent;
    TRY(extent.offset, r.u64());
    TRY(extent.data, r.string(kBlocksPerRead * kBlockBytes));
    if (extent.data.empty())
      out.push_back(std::exchange(of_range, {}));
    else
      of_range.push_back(extent);
  }
  return out;
}

}  // namespace agent::client::copy

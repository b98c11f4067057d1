// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/protobuf.h"

#include <utility>

#include "core/base/text/utf8.h"

namespace net::grpc {
namespace {

core::Error cut_short() { return {core::Errc::corrupt, "the protobuf message is truncated within a field"}; }

core::Result<std::uint64_t> take_varint(core::ByteView& rest) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    if (rest.empty()) return cut_short();
    const auto byte = static_cast<unsigned char>(rest.front());
    rest.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
    if (byte < 0x80) return value;
  }
  return core::Error{core::Errc::corrupt, "a varint in the protobuf message has more than 64 bits"};
}

core::Result<core::ByteView> take_bytes(core::ByteView& rest, std::uint64_t size) {
  if (size > rest.size()) return cut_short();
  const auto bytes = rest.substr(0, size);
  rest.remove_prefix(size);
  return bytes;
}

struct MapEntry {
  std::string key, value;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &MapEntry::key);
    visit(2, &MapEntry::value);
  }
};

}  // namespace

void put_varint(core::Bytes& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.push_back(static_cast<char>(value | 0x80));
  out.push_back(static_cast<char>(value));
}

void put_bytes(core::Bytes& out, std::uint32_t number, core::ByteView bytes) {
  put_varint(out, number << 3 | static_cast<std::uint32_t>(WireType::bytes));
  put_varint(out, bytes.size());
  out += bytes;
}

core::Result<WireField> take_field(core::ByteView& rest) {
  TRY(const auto tag, take_varint(rest));
  WireField field{.number = static_cast<std::uint32_t>(tag >> 3), .type = static_cast<WireType>(tag & 7)};
  if (tag >> 3 == 0 || tag >> 32 != 0)
    return core::Error{core::Errc::corrupt, "the protobuf message has a field without a number"};
  if (field.type == WireType::varint) {
    TRY(field.value, take_varint(rest));
    return field;
  }
  std::uint64_t size = field.type == WireType::fixed64 ? 8 : 4;
  if (field.type == WireType::bytes) {
    TRY(size, take_varint(rest));
  } else if (field.type != WireType::fixed64 && field.type != WireType::fixed32) {
    return wrong_type(field);
  }
  TRY(field.bytes, take_bytes(rest, size));
  return field;
}

core::Error wrong_type(const WireField& field) {
  return {core::Errc::corrupt,
          "field " + std::to_string(field.number) + " of the protobuf message has an unexpected wire type"};
}

core::Result<std::string> text_of(const WireField& field) {
  if (field.type != WireType::bytes) return wrong_type(field);
  if (core::utf8::find_invalid(field.bytes) != core::ByteView::npos)
    return core::Error{core::Errc::corrupt,
                       "field " + std::to_string(field.number) + " of the protobuf message is not a string"};
  return std::string(field.bytes);
}

core::Status detail::take(const WireField& field, std::map<std::string, std::string>& values) {
  MapEntry entry;
  TRY(take(field, entry));
  values.insert_or_assign(std::move(entry.key), std::move(entry.value));
  return core::ok_status();
}

}  // namespace net::grpc

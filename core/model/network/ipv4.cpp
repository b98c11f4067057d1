// SPDX-License-Identifier: MPL-2.0
#include "core/model/network/ipv4.h"

#include "core/base/text/integer.h"

namespace core::model {

std::optional<Ipv4> ipv4_from_text(std::string_view text) {
  Ipv4 address = 0;
  for (int part = 0; part < 4; ++part) {
    const auto end = part < 3 ? text.find('.') : text.size();
    if (end == std::string_view::npos) return std::nullopt;
    const auto number = parse_integer<std::uint8_t>(text.substr(0, end));
    if (!number || (end > 1 && text[0] == '0')) return std::nullopt;
    address = address << 8U | *number;
    if (part < 3) text.remove_prefix(end + 1);
  }
  return address;
}

std::string ipv4_text(Ipv4 address) {
  return std::to_string(address >> 24U) + '.' + std::to_string(address >> 16U & 255U) + '.' +
         std::to_string(address >> 8U & 255U) + '.' + std::to_string(address & 255U);
}

std::optional<Ipv4Range> Ipv4Range::parse(std::string_view text) {
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto address = ipv4_from_text(text.substr(0, slash));
  const auto bits = parse_integer<std::uint8_t>(text.substr(slash + 1));
  if (!address || !bits || *bits > 32) return std::nullopt;
  const auto range = around(*address, *bits);
  return range.first == *address ? std::optional(range) : std::nullopt;
}

Ipv4Range Ipv4Range::around(Ipv4 address, int prefix) {
  Ipv4Range range{0, prefix};
  range.first = static_cast<Ipv4>(address - address % range.size());
  return range;
}

std::string Ipv4Range::text() const { return ipv4_text(first) + '/' + std::to_string(prefix); }

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// IPv4 addresses and ranges as numbers in host order.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::model {

using Ipv4 = std::uint32_t;
// Four decimal numbers without leading zeros.
std::optional<Ipv4> ipv4_from_text(std::string_view text);
std::string ipv4_text(Ipv4 address);

struct Ipv4Range {
  Ipv4 first = 0;
  int prefix = 32;

  // Such as "10.224.0.0/11". Unset also if the address is not the first of its range.
  static std::optional<Ipv4Range> parse(std::string_view text);
  static Ipv4Range around(Ipv4 address, int prefix);
  std::string text() const;
  std::uint64_t size() const { return std::uint64_t{1} << (32 - prefix); }
  Ipv4 last() const { return static_cast<Ipv4>(first + size() - 1); }
  bool contains(Ipv4 address) const { return first <= address && address <= last(); }
  bool contains(const Ipv4Range& other) const { return prefix <= other.prefix && contains(other.first); }
  bool overlaps(const Ipv4Range& other) const { return contains(other.first) || other.contains(first); }
  friend auto operator<=>(const Ipv4Range&, const Ipv4Range&) = default;
};

}  // namespace core::model

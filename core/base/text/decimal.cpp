// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/decimal.h"

#include <algorithm>
#include <charconv>

namespace core {

std::string plain_digits(std::string_view number) {
  const auto e = number.find_first_of("eE");
  if (e == std::string_view::npos) return std::string(number);
  auto power = number.substr(e + 1);
  if (power.starts_with('+')) power.remove_prefix(1);
  int exponent = 0;
  std::from_chars(power.data(), power.data() + power.size(), exponent);
  std::string digits(number.substr(0, e)), sign;
  if (digits.starts_with('-')) {
    sign = "-";
    digits.erase(0, 1);
  }
  auto point = static_cast<int>(std::min(digits.find('.'), digits.size())) + exponent;
  std::erase(digits, '.');
  if (point <= 0) {
    digits.insert(0, static_cast<std::size_t>(1 - point), '0');
    point = 1;
  }
  const auto whole = static_cast<std::size_t>(point);
  if (whole >= digits.size())
    digits.append(whole - digits.size(), '0');
  else
    digits.insert(whole, 1, '.');
  return sign + digits;
}

}  // namespace core

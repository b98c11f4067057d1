// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/binary_id.h"

#include <array>

#include "core/model/cluster/cluster_sets.h"

namespace core::model {
namespace {

constexpr std::size_t kUuidLength = 36;
constexpr std::string_view kUuidDigits = "0123456789abcdef";
// Where the digits of the two numbers are in the text.
constexpr std::array<std::uint8_t, 16> kHighPlaces{0, 1, 2, 3, 4, 5, 6, 7, 9, 10, 11, 12, 14, 15, 16, 17};
constexpr std::array<std::uint8_t, 16> kLowPlaces{19, 20, 21, 22, 24, 25, 26, 27,
                                                  28, 29, 30, 31, 32, 33, 34, 35};
constexpr std::uint8_t kNoDigit = 16;
constexpr auto kDigitValues = [] {
  std::array<std::uint8_t, 256> out{};
  out.fill(kNoDigit);
  for (std::uint8_t value = 0; value < kNoDigit; ++value)
    out[static_cast<std::uint8_t>(kUuidDigits[value])] = value;
  return out;
}();

}  // namespace

std::optional<BinaryId> to_binary(std::string_view text) {
  if (text.size() != kUuidLength || text[8] != '-' || text[13] != '-' || text[18] != '-' || text[23] != '-')
    return std::nullopt;
  BinaryId out;
  unsigned seen = 0;
  for (std::size_t i = 0; i < kHighPlaces.size(); ++i) {
    const unsigned high = kDigitValues[static_cast<std::uint8_t>(text[kHighPlaces[i]])];
    const unsigned low = kDigitValues[static_cast<std::uint8_t>(text[kLowPlaces[i]])];
    seen |= high | low;
    out = {out.high << 4 | high, out.low << 4 | low};
  }
  return seen < kNoDigit ? std::optional(out) : std::nullopt;
}

void write_text(const BinaryId& id, std::string& out) {
  std::array<char, kUuidLength> text{};
  text.fill('-');
  for (std::size_t i = 0; i < kHighPlaces.size(); ++i) {
    text[kHighPlaces[i]] = kUuidDigits[id.high >> (60 - 4 * i) & 15];
    text[kLowPlaces[i]] = kUuidDigits[id.low >> (60 - 4 * i) & 15];
  }
  out.assign(text.data(), text.size());
}

IdKey IdKey::of(std::string_view text) {
  const auto binary = to_binary(text);
  return binary ? IdKey{*binary, std::nullopt} : IdKey{{}, text};
}

void IdKey::write(std::string& out) const {
  if (odd)
    out = *odd;
  else
    write_text(binary, out);
}

std::uint32_t IdKey::head() const {
  return odd ? ordered::id_head(*odd) : static_cast<std::uint32_t>(binary.high >> 32);
}

std::strong_ordering IdKey::compare_texts(const IdKey& other) const {
  std::string ours, theirs;
  write(ours);
  other.write(theirs);
  return ours <=> theirs;
}

}  // namespace core::model

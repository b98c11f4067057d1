// SPDX-License-Identifier: MPL-2.0
// A UUID as two numbers, which order as its text does.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::model {

struct BinaryId {
  std::uint64_t high = 0, low = 0;
  friend auto operator<=>(const BinaryId&, const BinaryId&) = default;
};

// Nothing unless the text is a UUID in lower case, so that write_text() gives the same text back.
std::optional<BinaryId> to_binary(std::string_view text);
void write_text(const BinaryId& id, std::string& out);

// Any id as a key, ordered as its text.
struct IdKey {
  BinaryId binary;
  std::optional<std::string_view> odd;  // the text, if it is no UUID

  static IdKey of(std::string_view text);
  void write(std::string& out) const;
  // A number that never falls when the id rises.
  std::uint32_t head() const;
  friend bool operator==(const IdKey&, const IdKey&) = default;
  friend std::strong_ordering operator<=>(const IdKey& a, const IdKey& b) {
    return a.odd || b.odd ? a.compare_texts(b) : a.binary <=> b.binary;
  }

 private:
  std::strong_ordering compare_texts(const IdKey& other) const;
};

}  // namespace core::model

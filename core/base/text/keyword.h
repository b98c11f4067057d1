// SPDX-License-Identifier: MPL-2.0
// An enum that users write as a word, such as a job's type or a template's change_mode. Unlike a plain enum
// it can be empty, or hold a word that this release does not know: validation reports such a word in its own
// context, and stored jobs keep their bytes. It compares with enumerators, never with text.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core {

template <HasWords E>
class Keyword {
 public:
  Keyword() = default;
  Keyword(E value) : value_(value) {}
  Keyword(std::string_view text) : value_(from_word<E>(text)) {
    if (!value_ && !text.empty()) other_ = std::make_shared<const std::string>(text);
  }
  Keyword(const std::string& text) : Keyword(std::string_view(text)) {}
  Keyword(const char* text) : Keyword(std::string_view(text)) {}

  bool empty() const { return !value_ && !other_; }
  // Nullopt if it is empty or unknown.
  std::optional<E> known() const { return value_; }
  template <std::same_as<E>... Value>
  bool is(Value... values) const {
    return ((value_ == values) || ...);
  }

  const std::string& text() const {
    static constexpr auto kWords = words(E{});
    static const std::vector<std::string> kTexts(kWords.begin(), kWords.end());
    static const std::string kEmpty;
    return value_ ? kTexts[static_cast<std::size_t>(*value_)] : other_ ? *other_ : kEmpty;
  }
  operator std::string_view() const { return text(); }

 private:
  std::shared_ptr<const std::string> other_;
  std::optional<E> value_;
};

template <class E>
bool operator==(const Keyword<E>& a, E b) {
  return a.is(b);
}
template <class E>
bool operator==(const Keyword<E>& a, const Keyword<E>& b) {
  return a.known() ? a.known() == b.known() : a.text() == b.text();
}

template <class E>
void encode(json::Writer& w, const Keyword<E>& v) {
  w.string(v.text());
}
template <class E>
Status decode(json::Value v, Keyword<E>& out) {
  if (v.kind() != json::Kind::string) return detail::mismatch("a string", v);
  out = v.string();
  return Unit{};
}

}  // namespace core

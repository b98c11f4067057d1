// SPDX-License-Identifier: MPL-2.0
// A value stored as its compact JSON, for parts of an object that are hardly ever read. Copying it copies one
// string, loading it from trusted JSON needs no decoding, and only value() decodes it.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "core/base/fields.h"

namespace core::model {

template <HasFields T>
class Kept {
 public:
  Kept() = default;  // T{}
  Kept(const T& value) : text_(to_compact_json(value)) { forget_nothing(); }
  // REQUIRES: the text is what encode() wrote of a T with a compact writer.
  static Kept of(std::string_view text) {
    Kept out;
    out.text_ = text;
    out.forget_nothing();
    return out;
  }

  T value() const {  // T{} if the text does not decode, which only happens in a state that was edited by hand
    if (empty()) return {};
    auto decoded = from_json<T>(text_);
    return decoded.ok() ? std::move(decoded).value() : T{};
  }
  // Sets a member without decoding. REQUIRES: it and all members after it have their default, which for this
  // one is M{}.
  template <class M>
  void append(std::string_view name, const M& member) {
    if (member == M{}) return;
    const auto more = '"' + std::string(name) + "\":" + to_compact_json(member) + "}";
    if (!empty()) text_.back() = ',';
    text_ = (empty() ? "{" : text_) + more;
  }
  std::string_view text() const { return empty() ? kNothing : text_; }
  bool empty() const { return text_.empty(); }
  // Equal values have the same compact text.
  friend bool operator==(const Kept&, const Kept&) = default;

  friend void encode(json::Writer& w, const Kept& v) {
    if (w.compact())
      w.raw(v.text());
    else
      core::encode(w, v.value());
  }
  friend Status decode(json::Value v, Kept& out) {
    T value{};
    TRY(core::decode(v, value));
    out = value;
    return Unit{};
  }

 private:
  static constexpr std::string_view kNothing = "{}";
  void forget_nothing() {
    if (text_ == kNothing) text_.clear();
  }
  std::string text_;
};

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// A value stored as its compact JSON, for parts of an object that are hardly ever read. Copies share the
// text, loading it from trusted JSON needs no decoding, and only value() decodes it.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "core/base/containers/shared_bytes.h"
#include "core/base/fields.h"

namespace core::model {

template <HasFields T>
class Kept {
 public:
  Kept() = default;  // T{}
  Kept(const T& value) : Kept(of(to_compact_json(value))) {}
  // REQUIRES: the text is what encode() wrote of a T with a compact writer.
  static Kept of(std::string_view text) {
    Kept out;
    if (text != kNothing) out.text_ = SharedBytes(text);
    return out;
  }

  T value() const {  // T{} if the text does not decode, which only happens in a state that was edited by hand
    if (empty()) return {};
    auto decoded = from_json<T>(text_.view());
    return decoded.ok() ? std::move(decoded).value() : T{};
  }
  // Sets a member without decoding. REQUIRES: it and all members after it have their default, which for this
  // one is M{}.
  template <class M>
  void append(std::string_view name, const M& member) {
    if (member == M{}) return;
    std::string longer(text());
    longer.pop_back();  // the closing brace
    if (!empty()) longer += ',';
    longer += '"' + std::string(name) + "\":" + to_compact_json(member) + '}';
    text_ = SharedBytes(longer);
  }
  std::string_view text() const { return empty() ? kNothing : text_.view(); }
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
  SharedBytes text_;
};

}  // namespace core::model

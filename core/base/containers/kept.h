// SPDX-License-Identifier: MPL-2.0
// A value stored as its compact JSON, for parts of an object that are hardly ever read. Copies share the
// text, loading it from trusted JSON needs no decoding, and only value() decodes it.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "core/base/containers/shared.h"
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

  // As those of Shared. REQUIRES: what `read` returns is neither empty nor deferred.
  using Read = const Kept& (*)(const void* source);
  static Kept deferred(std::shared_ptr<const void> source, Read read) {
    Kept out;
    out.deferred_ = Shared<Kept>::deferred(std::move(source), read);
    return out;
  }
  const void* source(Read read) const { return deferred_.source(read); }
  const Kept& resolved() const { return deferred_.is_deferred() ? *deferred_ : *this; }

  T value() const {  // T{} if the text does not decode, which only happens in a state that was edited by hand
    if (empty()) return {};
    auto decoded = from_json<T>(text());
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
    deferred_ = {};
  }
  std::string_view text() const { return empty() ? kNothing : resolved().text_.view(); }
  bool empty() const { return text_.empty() && !deferred_.is_deferred(); }
  // Equal values have the same compact text.
  friend bool operator==(const Kept& a, const Kept& b) { return a.text() == b.text(); }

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
  Shared<Kept> deferred_;
};

}  // namespace core::model

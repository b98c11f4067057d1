// SPDX-License-Identifier: MPL-2.0
// A struct together with the JSON that it was decoded from, once. The JSON is what is stored, sent and
// compared: servers of earlier releases compare these members as text, and would replace a job's tasks if it
// changed. An error of decoding is kept too, for validation to report. T may be incomplete where only the
// text is used.
#pragma once

#include <memory>
#include <string>

#include "core/base/fields.h"

namespace core {

template <class T>
class Verbatim {
 public:
  Verbatim() = default;
  Verbatim(json::Raw raw) : raw_(std::move(raw)) {
    if (given()) value_ = std::make_shared<const Result<T>>(from_json<T>(raw_.text));
  }
  Verbatim(std::string text) : Verbatim(json::Raw{std::move(text)}) {}

  const json::Raw& raw() const { return raw_; }
  bool empty() const { return raw_.text.empty(); }
  bool given() const { return raw_.given(); }
  // REQUIRES: given().
  const Result<T>& decoded() const { return *value_; }

  friend bool operator==(const Verbatim& a, const Verbatim& b) { return a.raw_ == b.raw_; }

 private:
  json::Raw raw_;
  std::shared_ptr<const Result<T>> value_;
};

template <class T>
void encode(json::Writer& w, const Verbatim<T>& v) {
  encode(w, v.raw());
}
template <class T>
Status decode(json::Value v, Verbatim<T>& out) {
  json::Raw raw;
  TRY(decode(v, raw));
  out = std::move(raw);
  return Unit{};
}

}  // namespace core

// SPDX-License-Identifier: MPL-2.0
// Header fields, stored in wire format ("Name: value\r\n" each), so that reading copies each byte once and
// writing is one copy. Names compare without case. A message has about a dozen fields, so lookups scan them.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "core/base/bytes.h"

namespace net::http {

// Compares without regard to the case of ASCII letters.
bool same_name(std::string_view a, std::string_view b);

class Headers {
 public:
  // Control characters in a value are replaced by spaces, so a value cannot inject another header line.
  // REQUIRES: a name without colon, space or control characters.
  void add(std::string_view name, std::string_view value);
  // Replaces every field of that name.
  void set(std::string_view name, std::string_view value);
  void remove(std::string_view name);

  // The first field of that name; valid until the headers change.
  std::optional<std::string_view> find(std::string_view name) const;
  // How many fields have that name.
  std::size_t count(std::string_view name) const;
  // Whether a comma-separated field ("Connection: a, b") holds the word, in any case.
  bool has_token(std::string_view name, std::string_view token) const;
  void for_each(const std::function<void(std::string_view name, std::string_view value)>& visit) const;

  bool empty() const { return wire_.empty(); }
  core::ByteView wire() const { return wire_; }

 private:
  friend class FieldSink;
  core::Bytes wire_;
};

// Builds headers from the pieces a parser sees, in order: name, end, value, end.
class FieldSink {
 public:
  explicit FieldSink(Headers& into) : wire_(into.wire_) {}
  void name(std::string_view piece);
  void name_ends() { wire_.append(": "); }
  void value(std::string_view piece);
  void value_ends() { wire_.append("\r\n"); }

 private:
  core::Bytes& wire_;
};

}  // namespace net::http

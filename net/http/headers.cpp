// SPDX-License-Identifier: MPL-2.0
#include "net/http/headers.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/base/text/ascii.h"

namespace net::http {
namespace {

// Most messages need no more for their fields.
constexpr std::size_t kFirstFieldsBytes = 240;

struct Field {
  std::size_t end = 0;  // after the "\r\n"
  std::string_view name;
  std::string_view value;
};

// The field that starts at `at`. REQUIRES: at < wire.size().
Field field_at(std::string_view wire, std::size_t at) {
  const auto end = wire.find("\r\n", at);
  ASSERT(end != std::string_view::npos);
  const auto line = wire.substr(at, end - at);
  const auto colon = line.find(": ");
  ASSERT(colon != std::string_view::npos);
  auto value = line.substr(colon + 2);
  const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
  while (!value.empty() && is_blank(value.front())) value.remove_prefix(1);
  while (!value.empty() && is_blank(value.back())) value.remove_suffix(1);
  return {end + 2, line.substr(0, colon), value};
}

// Where the first field of that name starts, from `at` on; else the end. Most names that a request is asked
// for are absent, so other fields are skipped without being taken apart.
std::size_t next_named(std::string_view wire, std::string_view name, std::size_t at) {
  while (at + name.size() < wire.size()) {
    if (wire[at + name.size()] == ':' && same_name(wire.substr(at, name.size()), name)) return at;
    const auto end = wire.find('\n', at);
    ASSERT(end != std::string_view::npos);
    at = end + 1;
  }
  return wire.size();
}

bool is_control(char c) { return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f; }

void append_clean(core::Bytes& out, std::string_view value) {
  const auto start = out.size();
  out.append(value);
  std::replace_if(out.begin() + static_cast<std::ptrdiff_t>(start), out.end(), is_control, ' ');
}

}  // namespace

bool same_name(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  for (std::size_t i = 0; i < a.size(); ++i)
    if (a[i] != b[i] && core::ascii::lower(a[i]) != core::ascii::lower(b[i])) return false;
  return true;
}

void Headers::add(std::string_view name, std::string_view value) {
  ASSERT(!name.empty());
  for (const char c : name) ASSERT(static_cast<unsigned char>(c) > 0x20 && c != ':' && c != 0x7f);
  if (wire_.empty()) wire_.reserve(kFirstFieldsBytes);
  wire_.append(name).append(": ");
  append_clean(wire_, value);
  wire_.append("\r\n");
}

void Headers::set(std::string_view name, std::string_view value) {
  remove(name);
  add(name, value);
}

void Headers::remove(std::string_view name) {
  for (auto at = next_named(wire_, name, 0); at < wire_.size(); at = next_named(wire_, name, at))
    wire_.erase(at, field_at(wire_, at).end - at);
}

std::optional<std::string_view> Headers::find(std::string_view name) const {
  const auto at = next_named(wire_, name, 0);
  if (at == wire_.size()) return std::nullopt;
  return field_at(wire_, at).value;
}

std::size_t Headers::count(std::string_view name) const {
  std::size_t found = 0;
  for (auto at = next_named(wire_, name, 0); at < wire_.size(); ++found)
    at = next_named(wire_, name, wire_.find('\n', at) + 1);
  return found;
}

bool Headers::has_token(std::string_view name, std::string_view token) const {
  for (auto at = next_named(wire_, name, 0); at < wire_.size();) {
    const auto field = field_at(wire_, at);
    for (auto value = field.value;;) {
      const auto comma = value.find(',');
      if (same_name(core::ascii::trim(value.substr(0, comma), " \t"), token)) return true;
      if (comma == std::string_view::npos) break;
      value.remove_prefix(comma + 1);
    }
    at = next_named(wire_, name, field.end);
  }
  return false;
}

void Headers::for_each(const std::function<void(std::string_view, std::string_view)>& visit) const {
  for (std::size_t at = 0; at < wire_.size();) {
    const auto field = field_at(wire_, at);
    visit(field.name, field.value);
    at = field.end;
  }
}

void FieldSink::name(std::string_view piece) {
  if (wire_.empty()) wire_.reserve(kFirstFieldsBytes);
  wire_.append(piece);
}

void FieldSink::value(std::string_view piece) { append_clean(wire_, piece); }

}  // namespace net::http

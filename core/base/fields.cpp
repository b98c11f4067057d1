// SPDX-License-Identifier: MPL-2.0
#include "core/base/fields.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <limits>
#include <utility>

#include "core/base/limits.h"

namespace core {
namespace detail {
namespace {

// A deque, because views of its strings must stay valid while it grows.
std::deque<std::string>& kept_words() {
  static std::deque<std::string> words;
  return words;
}

}  // namespace

Result<std::size_t> keep_unknown_word(std::string_view word, std::size_t position_max) {
  auto& kept = kept_words();
  const auto position = static_cast<std::size_t>(std::ranges::find(kept, word) - kept.begin());
  // Commands print the word as it is, so it must not control a terminal.
  const bool printable = std::ranges::all_of(word, [](char c) { return c >= ' ' && c <= '~'; });
  if (!printable || position > position_max) return unknown_word(word);
  if (position == kept.size()) kept.emplace_back(word);
  return position;
}

std::string_view kept_word(std::size_t position) {
  ASSERT(position < kept_words().size());
  return kept_words()[position];
}

Error mismatch(std::string_view wanted, json::Value v) {
  return Error{Errc::invalid,
               "expected " + std::string(wanted) + ", found " + std::string(to_string(v.kind()))};
}

Error unknown_word(std::string_view word) {
  return Error{Errc::invalid, "unknown value \"" + std::string(word) + "\""};
}

Error within_element(std::size_t index, Error error) {
  return within("[" + std::to_string(index) + "]", std::move(error));
}

Status decode_between(json::Value v, std::int64_t least, std::int64_t greatest, std::int64_t& out) {
  if (v.kind() != json::Kind::number) return mismatch("a whole number", v);
  TRY(const auto n, v.int64());
  if (n < least || n > greatest) return Error{Errc::invalid, "the number is out of range"};
  out = n;
  return Unit{};
}

Status decode_up_to(json::Value v, std::uint64_t greatest, std::uint64_t& out) {
  if (v.kind() != json::Kind::number) return mismatch("a whole number", v);
  TRY(const auto n, v.uint64());
  if (n > greatest) return Error{Errc::invalid, "the number is out of range"};
  out = n;
  return Unit{};
}

}  // namespace detail

namespace {

// The same bit for names that differ only in case.
std::uint64_t bit_of(std::string_view name) {
  const std::size_t letter = name.empty() ? 0 : name.front() & 0x1f;
  return std::uint64_t{1} << (name.size() * 7 + letter) % 64;
}

}  // namespace

MemberReader::MemberReader(json::Value object) : object_(object) {
  if (object.kind() != json::Kind::object) {
    status_ = detail::mismatch("an object", object);
    return;
  }
  for (std::size_t i = 0; i < object.size(); ++i) names_ |= bit_of(object.name(i));
}

std::optional<json::Value> MemberReader::find(std::string_view name) {
  if ((names_ & bit_of(name)) == 0 || !status_.ok()) return std::nullopt;
  const auto found = object_.find(name, hint_);
  hint_ = found.next_hint;
  if (!found.present || found.value.is_null()) return std::nullopt;
  return found.value;
}

void MemberReader::note(std::string_view name, const Status& decoded) {
  if (!decoded.ok()) status_ = within(name, decoded.error());
}

Status decode(json::Value v, bool& out) {
  if (v.kind() != json::Kind::boolean) return detail::mismatch("a boolean", v);
  out = v.boolean();
  return Unit{};
}

Status decode(json::Value v, double& out) {
  if (v.kind() != json::Kind::number) return detail::mismatch("a number", v);
  out = v.number();
  return Unit{};
}

Status decode(json::Value v, std::string& out) {
  if (v.kind() != json::Kind::string) return detail::mismatch("a string", v);
  out = v.string();
  return Unit{};
}

Status decode(json::Value v, Duration& out) {
  if (v.kind() == json::Kind::string) {
    TRY(const auto read, parse_duration(v.string()));
    out = std::clamp(read, -limits::kDurationMax, limits::kDurationMax);
    return Unit{};
  }
  if (v.kind() != json::Kind::number)
    return detail::mismatch("a duration (nanoseconds or text like \"30s\")", v);
  TRY(const auto ns, v.int64());
  out = std::clamp(Duration(ns), -limits::kDurationMax, limits::kDurationMax);
  return Unit{};
}

Status decode(json::Value v, WallTime& out) { return decode(v, out.ns); }

Status decode(json::Value v, Timestamp& out) {
  if (v.kind() != json::Kind::string) return detail::mismatch("an RFC 3339 time", v);
  constexpr std::string_view kGoZero = "0001-01-01T00:00:00Z";  // programs in Go send it for an unset time
  if (v.string() == kGoZero) return out = {}, Unit{};
  TRY(out.at, parse_rfc3339(v.string()));
  return Unit{};
}

Status decode(json::Value v, json::Raw& out) {
  out.text = v.text();
  return Unit{};
}

}  // namespace core

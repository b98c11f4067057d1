// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/framing.h"

#include <algorithm>

#include "core/base/text/integer.h"

namespace net::http {
namespace {

constexpr std::size_t kSizeDigitsMax = 15;  // below 2^60: no overflow, whatever the digits

int hex(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// How often the field occurs, and its first value. Callers refuse duplicates, because a proxy may use another
// one of them than we do.
struct Fields {
  std::size_t count = 0;
  std::string_view value;
};
Fields fields(const Headers& headers, std::string_view name) {
  const auto count = headers.count(name);
  return {count, count == 0 ? std::string_view() : *headers.find(name)};
}

bool in_host(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '.' || c == ':' ||
         std::string_view("-_~[]%!$&'()*+;=").find(c) != std::string_view::npos;
}

}  // namespace

bool HeadLines::takes(char c) {
  if ((before_ == '\r') != (c == '\n')) return false;
  // A line that begins with white space continues the previous one for some parsers (obsolete line folding),
  // and is a line of its own for others.
  if (before_ == '\n' && begun_ && (c == ' ' || c == '\t')) return false;
  if (c == '\n') {
    complete_ = line_empty_ && begun_;
    line_empty_ = true;
  } else if (c != '\r') {
    line_empty_ = false;
    begun_ = true;
  }
  before_ = c;
  return true;
}

std::size_t HeadLines::feed(core::ByteView bytes) {
  std::size_t used = 0;
  while (used < bytes.size() && !complete_) {
    if (!takes(bytes[used])) return bad_ = true, used;
    ++used;
    // Inside a line, only its end changes anything.
    if (before_ != '\r' && before_ != '\n')
      while (used < bytes.size() && bytes[used] != '\r' && bytes[used] != '\n') ++used;
  }
  return used;
}

core::Result<BodyFraming> body_framing(const Headers& headers, bool http_1_0) {
  const auto refused = [](const char* why) { return core::Error{core::Errc::invalid, why}; };
  const auto encoding = fields(headers, "Transfer-Encoding"), length = fields(headers, "Content-Length");
  if (encoding.count > 0) {
    if (length.count > 0)
      return refused("the message must not have both Content-Length and Transfer-Encoding");
    if (http_1_0 || encoding.count > 1 || !same_name(encoding.value, "chunked"))
      return refused("unsupported Transfer-Encoding: only chunked is supported");
    return BodyFraming{.chunked = true, .length = 0};
  }
  if (length.count == 0) return BodyFraming{};
  const auto bytes = core::parse_integer<std::uint64_t>(length.value);
  if (length.count > 1 || !bytes) return refused("Content-Length is not a valid number");
  return BodyFraming{.chunked = false, .length = *bytes};
}

bool has_one_host(const Headers& headers, bool http_1_0) {
  const auto host = fields(headers, "Host");
  return (host.count == 1 || (host.count == 0 && http_1_0)) &&
         std::all_of(host.value.begin(), host.value.end(), in_host);
}

Chunks::State Chunks::begin_chunk() {
  if (left_ > 0) return State::data;
  trailer_ = HeadLines::behind_a_line();
  return State::trailer;
}

Chunks::State Chunks::next(char c) {
  switch (state_) {
    case State::size:
      if (const int digit = hex(c); digit >= 0) {
        left_ = left_ * 16 + static_cast<unsigned>(digit);
        return ++digits_ > kSizeDigitsMax ? State::bad : State::size;
      }
      if (digits_ == 0) return State::bad;
      return c == '\r' ? State::size_lf : c == ';' ? State::extension : State::bad;
    case State::extension:
      ++overhead_;
      return c == '\r' ? State::size_lf : c == '\n' ? State::bad : State::extension;
    case State::size_lf:
      return c == '\n' ? begin_chunk() : State::bad;
    case State::data_cr:
      return c == '\r' ? State::data_lf : State::bad;
    case State::data_lf:
      digits_ = 0;
      return c == '\n' ? State::size : State::bad;
    case State::data:
    case State::trailer:
    case State::complete:
    case State::bad:
      break;
  }
  UNREACHABLE();
}

std::size_t Chunks::feed(core::ByteView bytes, const std::function<bool(core::ByteView)>& data) {
  std::size_t used = 0;
  while (used < bytes.size() && !complete() && !bad()) {
    const auto rest = bytes.substr(used);
    if (state_ == State::data) {
      const auto piece =
          rest.substr(0, static_cast<std::size_t>(std::min<std::uint64_t>(left_, rest.size())));
      if (!data(piece)) return used;
      left_ -= piece.size();
      used += piece.size();
      if (left_ == 0) state_ = State::data_cr;
    } else if (state_ == State::trailer) {
      const auto taken = trailer_.feed(rest);
      overhead_ += taken;
      used += taken;
      if (trailer_.bad())
        state_ = State::bad;
      else if (trailer_.complete())
        state_ = State::complete;
    } else {
      state_ = next(rest.front());
      ++used;
    }
  }
  return used;
}

}  // namespace net::http

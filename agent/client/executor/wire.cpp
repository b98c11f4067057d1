// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/wire.h"

#include <map>

#include "core/base/binary_fields.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

using core::Bytes;
using core::ByteView;
using core::Errc;
using core::Error;
using core::Reader;
using core::Result;

constexpr std::uint8_t kVersion = 1;
constexpr std::size_t kTextMax = kMessageBytesMax;

}  // namespace

// ---- encoding of the field types in wire.h --------------------------------------------------------

class Out : public core::Writer {};
class In : public Reader {
 public:
  using Reader::Reader;
};

static void put(Out& w, const std::string& text) { w.string(text); }
static core::Status get(In& r, std::string& out) {
  TRY(const auto text, r.string(kTextMax));
  out = text;
  return core::ok_status();
}

template <class T>
void put(Out& w, const std::vector<T>& list) {
  w.u32(static_cast<std::uint32_t>(list.size()));
  for (const auto& item : list) put(w, item);
}
template <class T>
core::Status get(In& r, std::vector<T>& out) {
  TRY(const auto count, r.u32());
  // Checks the length against the remaining bytes before allocating: each element takes at least four bytes.
  if (count > core::limits::kTaskListItemsMax || count * std::size_t{4} > r.remaining())
    return Error{Errc::corrupt, "invalid executor message: list length " + std::to_string(count)};
  out.resize(count);
  for (auto& item : out) {
    TRY(get(r, item));
  }
  return core::ok_status();
}

template <class T>
void put(Out& w, const std::optional<T>& v) {
  w.boolean(v.has_value());
  if (v) put(w, *v);
}
template <class T>
core::Status get(In& r, std::optional<T>& out) {
  TRY(const auto there, r.boolean());
  return there ? get(r, out.emplace()) : core::ok_status();
}

// `interrupted` is sent only if it is true, because earlier releases do not know it.
static void put(Out& w, const Ended& v) {
  core::put_fields(w, v);
  if (v.interrupted) w.boolean(true);
}
static core::Status get(In& r, Ended& out) {
  TRY(core::get_fields(r, out));
  return r.remaining() == 0 ? core::ok_status() : get(r, out.interrupted);
}

namespace {

// ---- text ----------------------------------------------------------------------------------------

// Parses lines of the form "key=value".
std::map<std::string_view, std::string_view> parse_lines(std::string_view text) {
  std::map<std::string_view, std::string_view> lines;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    const auto equals = line.find('=');
    if (equals != std::string_view::npos) lines.emplace(line.substr(0, equals), line.substr(equals + 1));
  }
  return lines;
}

template <class T>
core::Status read_number(const std::map<std::string_view, std::string_view>& lines, std::string_view key,
                         T& out) {
  const auto it = lines.find(key);
  if (it == lines.end()) return Error{Errc::corrupt, "executor record lacks the field " + std::string(key)};
  const auto number = core::parse_integer<T>(it->second);
  if (!number) return Error{Errc::corrupt, "executor record has an invalid field " + std::string(key)};
  out = *number;
  return core::ok_status();
}

}  // namespace

Bytes encode(const Message& message) {
  Out body;
  body.u8(kVersion);
  body.u8(static_cast<std::uint8_t>(message.index()));
  std::visit([&](const auto& v) { put(body, v); }, message);
  core::Writer out;
  out.string(body.bytes());
  return out.take();
}

Result<Message> decode_message(ByteView bytes) {
  In r(bytes);
  TRY(const auto version, r.u8());
  if (version != kVersion)
    return Error{Errc::corrupt, "unsupported executor message version " + std::to_string(version)};
  TRY(const auto kind, r.u8());
  return core::get_alternative<Message>(r, kind);
}

Result<std::optional<Message>> take_message(Bytes& buffer) {
  Reader r(buffer);
  if (buffer.size() < 4) return std::optional<Message>();
  TRY(const auto length, r.u32());
  if (length > kMessageBytesMax)
    return Error{Errc::corrupt, "invalid executor message size of " + std::to_string(length) + " bytes"};
  if (r.remaining() < length) return std::optional<Message>();
  TRY(const auto body, r.raw(length));
  TRY(auto message, decode_message(body));
  buffer.erase(0, 4 + length);
  return std::optional<Message>(std::move(message));
}

std::string begun_text(const Begun& begun, std::string_view boot_id) {
  return "run=" + std::to_string(begun.run) + "\npid=" + std::to_string(begun.pid) +
         "\nstart_ticks=" + std::to_string(begun.start_ticks) + "\nboot_id=" + std::string(boot_id) + "\n";
}

Result<Begun> parse_begun(std::string_view text, std::string_view boot_id) {
  const auto lines = parse_lines(text);
  Begun begun;
  TRY(read_number(lines, "run", begun.run));
  TRY(read_number(lines, "pid", begun.pid));
  TRY(read_number(lines, "start_ticks", begun.start_ticks));
  const auto boot = lines.find("boot_id");
  if (boot == lines.end() || boot->second != boot_id)
    return Error{Errc::not_found, "the machine was rebooted"};
  return begun;
}

std::string ended_text(const Ended& ended) {
  return "run=" + std::to_string(ended.run) + "\nexit_code=" + std::to_string(ended.exit_code) +
         "\nsignal=" + std::to_string(ended.signal) + "\noom_killed=" + (ended.oom_killed ? "1" : "0") +
         "\ninterrupted=" + (ended.interrupted ? "1" : "0") + "\n";
}

Result<Ended> parse_ended(std::string_view text) {
  const auto lines = parse_lines(text);
  Ended ended;
  int oom = 0;
  TRY(read_number(lines, "run", ended.run));
  TRY(read_number(lines, "exit_code", ended.exit_code));
  TRY(read_number(lines, "signal", ended.signal));
  TRY(read_number(lines, "oom_killed", oom));
  ended.oom_killed = oom != 0;
  const auto interrupted = lines.find("interrupted");
  ended.interrupted = interrupted != lines.end() && interrupted->second == "1";
  return ended;
}

std::string ending_text(const Ending& ending) {
  return "kill_signal=" + std::to_string(ending.kill_signal) +
         "\nshutdown_signal=" + std::to_string(ending.shutdown_signal) +
         "\nshutdown_grace_ms=" + std::to_string(ending.shutdown_grace_ms) + "\n";
}

Result<Ending> parse_ending(std::string_view text) {
  const auto lines = parse_lines(text);
  Ending ending;
  TRY(read_number(lines, "kill_signal", ending.kill_signal));
  TRY(read_number(lines, "shutdown_signal", ending.shutdown_signal));
  TRY(read_number(lines, "shutdown_grace_ms", ending.shutdown_grace_ms));
  return ending;
}

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "core/base/json.h"

#include "core/base/json_text.h"
#include "core/base/limits.h"

#define RAPIDJSON_HAS_STDSTRING 1
#ifdef __SSE2__
#define RAPIDJSON_SSE2
#endif
#include <rapidjson/document.h>
#include <rapidjson/error/en.h>
// Only the reader may use SSE2: with it, the writer of version 1.1.0 does not escape 0x1a to 0x1f in longer
// strings.
#undef RAPIDJSON_SSE2
#include <rapidjson/prettywriter.h>
#include <rapidjson/stringbuffer.h>
#include <rapidjson/writer.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstring>
#include <limits>

namespace core::json {
namespace {

using Node = rapidjson::Value;
const Node& node(const void* p) { return *static_cast<const Node*>(p); }

bool same_letters(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  for (std::size_t i = 0; i < a.size(); ++i) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
    if (lower(a[i]) != lower(b[i])) return false;
  }
  return true;
}

}  // namespace

std::string_view to_string(Kind kind) {
  switch (kind) {
    case Kind::null:
      return "null";
    case Kind::boolean:
      return "a boolean";
    case Kind::number:
      return "a number";
    case Kind::string:
      return "a string";
    case Kind::array:
      return "an array";
    case Kind::object:
      return "an object";
  }
  UNREACHABLE();
}

Kind Value::kind() const {
  switch (node(node_).GetType()) {
    case rapidjson::kNullType:
      return Kind::null;
    case rapidjson::kFalseType:
    case rapidjson::kTrueType:
      return Kind::boolean;
    case rapidjson::kNumberType:
      return Kind::number;
    case rapidjson::kStringType:
      return Kind::string;
    case rapidjson::kArrayType:
      return Kind::array;
    case rapidjson::kObjectType:
      return Kind::object;
  }
  UNREACHABLE();
}

bool Value::boolean() const {
  ASSERT(kind() == Kind::boolean);
  return node(node_).GetBool();
}

std::string_view Value::string() const {
  ASSERT(kind() == Kind::string);
  return {node(node_).GetString(), node(node_).GetStringLength()};
}

Result<std::int64_t> Value::int64() const {
  ASSERT(kind() == Kind::number);
  if (node(node_).IsInt64()) return node(node_).GetInt64();
  return Error{Errc::invalid, "expected a whole number that fits 64 bits"};
}

Result<std::uint64_t> Value::uint64() const {
  ASSERT(kind() == Kind::number);
  if (node(node_).IsUint64()) return node(node_).GetUint64();
  return Error{Errc::invalid, "expected a whole number of at least 0 that fits 64 bits"};
}

double Value::number() const {
  ASSERT(kind() == Kind::number);
  return node(node_).GetDouble();
}

std::size_t Value::size() const {
  const auto& n = node(node_);
  ASSERT(n.IsArray() || n.IsObject());
  return n.IsArray() ? n.Size() : n.MemberCount();
}

Value Value::element(std::size_t i) const {
  ASSERT(i < size());
  return Value(&node(node_)[static_cast<rapidjson::SizeType>(i)], keeps_unknown_words_);
}

std::string_view Value::name(std::size_t i) const {
  ASSERT(i < size());
  const auto& member_name = (node(node_).MemberBegin() + static_cast<std::ptrdiff_t>(i))->name;
  return {member_name.GetString(), member_name.GetStringLength()};
}

Value Value::member(std::size_t i) const {
  ASSERT(i < size());
  return Value(&(node(node_).MemberBegin() + static_cast<std::ptrdiff_t>(i))->value, keeps_unknown_words_);
}

// Compact JSON leaves most members out, so looking for a missing name must be cheap: lengths are compared
// first.
Value::Found Value::find(std::string_view wanted, std::size_t hint) const {
  const auto& object = node(node_);
  ASSERT(object.IsObject());
  const std::size_t count = object.MemberCount();
  const auto members = object.MemberBegin();
  const auto found = [&](std::size_t i) {
    const Node* value = &(members + static_cast<std::ptrdiff_t>(i))->value;
    return Found{true, Value(value, keeps_unknown_words_), i + 1};
  };
  std::size_t similar = count;
  for (std::size_t step = 0, i = hint < count ? hint : 0; step < count;
       ++step, i = i + 1 < count ? i + 1 : 0) {
    const auto& text = (members + static_cast<std::ptrdiff_t>(i))->name;
    if (text.GetStringLength() != wanted.size()) continue;
    const std::string_view here(text.GetString(), wanted.size());
    if (here == wanted) return found(i);
    if (i < similar && same_letters(here, wanted)) similar = i;
  }
  return similar < count ? found(similar) : Found{.next_hint = hint};
}

std::string Value::text() const {
  rapidjson::StringBuffer buffer;
  rapidjson::Writer<rapidjson::StringBuffer> writer(buffer);
  node(node_).Accept(writer);
  return {buffer.GetString(), buffer.GetSize()};
}

// Most documents fit into `room`; larger ones get further blocks from the heap.
struct Document::State {
  static constexpr std::size_t kRoomBytes = 6 * core::limits::kKiB;
  static constexpr std::size_t kBlockBytes = 16 * core::limits::kKiB;
  alignas(std::max_align_t) char room[kRoomBytes];
  rapidjson::MemoryPoolAllocator<> pool{room, sizeof room, kBlockBytes};
  rapidjson::Document document{&pool};
  std::size_t end = 0;
  bool keeps_unknown_words = false;

  // Ends the copy with zero bytes, because RapidJSON reads 16 bytes at a time and may read past the end of
  // the text.
  char* copy(std::string_view text) {
    constexpr std::size_t kBehind = 16;
    auto* const bytes = static_cast<char*>(pool.Malloc(text.size() + kBehind));
    std::memcpy(bytes, text.data(), text.size());
    std::memset(bytes + text.size(), 0, kBehind);
    return bytes;
  }
};

struct ParseAccess {
  using State = std::unique_ptr<Document::State>;
  static Document make(State state) { return Document(std::move(state)); }
  static const Node& root(const Document& document) { return document.state_->document; }
  // Parses the copy in place: strings stay there, and RapidJSON then reads them 16 bytes at a time. `end`
  // is the offset after the value, or of the error.
  static State parse(std::string_view text, bool ascii) {
    auto state = std::make_unique_for_overwrite<Document::State>();
    rapidjson::InsituStringStream stream(state->copy(text));
    constexpr unsigned kFlags =
        rapidjson::kParseInsituFlag | rapidjson::kParseStopWhenDoneFlag | rapidjson::kParseFullPrecisionFlag;
    if (ascii)
      state->document.ParseStream<kFlags, rapidjson::UTF8<>>(stream);
    else
      state->document.ParseStream<kFlags | rapidjson::kParseValidateEncodingFlag, rapidjson::UTF8<>>(stream);
    state->end = state->document.HasParseError() ? state->document.GetErrorOffset() : stream.Tell();
    return state;
  }
};

Document::Document(std::unique_ptr<State> state) : state_(std::move(state)) {}
Document::Document(Document&&) noexcept = default;
Document& Document::operator=(Document&&) noexcept = default;
Document::~Document() = default;
Value Document::root() const {
  return Value(static_cast<const Node*>(&state_->document), state_->keeps_unknown_words);
}
std::size_t Document::end_offset() const { return state_->end; }

namespace {

bool is_mendable(rapidjson::ParseErrorCode error) {
  return error == rapidjson::kParseErrorStringEscapeInvalid ||
         error == rapidjson::kParseErrorStringInvalidEncoding;
}

}  // namespace

Result<Document> parse(std::string_view text, ParseLimits limits) {
  const std::size_t bytes_max = limits.bytes.value_or(core::limits::kHttpBodyBytesMax);
  if (text.size() > bytes_max)
    return Error{Errc::too_large,
                 std::to_string(text.size()) + " bytes are over the limit of " + std::to_string(bytes_max)};
  const auto depth_max = limits.depth.value_or(core::limits::kJsonDepthMax);
  const auto seen = glance(text);
  TRY(check_depth(text, seen, depth_max));
  const bool surrogates = has_surrogates(text);
  auto state = surrogates ? nullptr : ParseAccess::parse(text, seen.ascii);
  if (surrogates || is_mendable(state->document.GetParseError())) {
    state = ParseAccess::parse(mended(text).json, false);
    state->end = mended(text, state->end).read;
  }
  if (state->document.HasParseError())
    return Error{Errc::invalid, place(text, state->end) + ": " +
                                    rapidjson::GetParseError_En(state->document.GetParseError())};
  if (!limits.allow_trailing) {
    const auto rest = text.find_first_not_of(" \t\r\n", state->end);
    if (rest != std::string_view::npos)
      return Error{Errc::invalid, place(text, rest) + ": unexpected text after the value"};
  }
  state->keeps_unknown_words = limits.keep_unknown_words;
  return ParseAccess::make(std::move(state));
}

// The caller follows the grammar, so the only state is whether a comma is due. RapidJSON's writer keeps a
// stack of levels and takes twice as long.
struct Writer::State {
  bool follows = false;  // a value was written on this level: a comma comes before the next
  std::size_t size = 0, room = sizeof first;
  std::unique_ptr<char[]> grown;  // once it is too much for `first`
  char first[1000];

  char* begin() { return grown ? grown.get() : first; }

  // `count` more bytes, to be written by the caller.
  char* push(std::size_t count) {
    if (room - size < count) grow(count);
    auto* const out = begin() + size;
    size += count;
    return out;
  }
  void put(char c) { *push(1) = c; }
  void put(std::string_view text) { copy(text, push(text.size())); }

  void before_value() {
    if (follows) put(',');
    follows = true;
  }
  void open(char bracket) {
    before_value();
    put(bracket);
    follows = false;
  }
  void close(char bracket) {
    put(bracket);
    follows = true;
  }

  void quoted(std::string_view text) {
    if (!is_plain(text)) return put(json::quoted(text));
    char* const out = push(text.size() + 2);
    out[0] = '"';
    copy(text, out + 1);
    out[text.size() + 1] = '"';
  }

  void plain_key(std::string_view name) {
    char* out = push(name.size() + (follows ? 4 : 3));
    if (follows) *out++ = ',';
    *out++ = '"';
    copy(name, out);
    out[name.size()] = '"';
    out[name.size() + 1] = ':';
    follows = false;
  }

  template <class T>
  void digits(T v) {
    constexpr auto kMost = std::numeric_limits<T>::digits10 + 3;
    char* const out = push(kMost);
    size = static_cast<std::size_t>(std::to_chars(out, out + kMost, v).ptr - begin());
  }

 private:
  // Two moves that overlap take less time than a call of memcpy.
  template <std::size_t kBytes>
  static void copy_ends(std::string_view text, char* out) {
    std::memcpy(out, text.data(), kBytes);
    std::memcpy(out + text.size() - kBytes, text.data() + text.size() - kBytes, kBytes);
  }
  static void copy(std::string_view text, char* out) {
    if (text.size() < 2 || text.size() > 64) return void(text.copy(out, text.size()));
    if (text.size() >= 32) return copy_ends<32>(text, out);
    if (text.size() >= 16) return copy_ends<16>(text, out);
    if (text.size() >= 8) return copy_ends<8>(text, out);
    text.size() >= 4 ? copy_ends<4>(text, out) : copy_ends<2>(text, out);
  }
  void grow(std::size_t count) {
    room = std::max(room * 2, size + count);
    auto more = std::make_unique_for_overwrite<char[]>(room);
    std::memcpy(more.get(), begin(), size);
    grown = std::move(more);
  }
};

Writer::Writer(bool compact) : state_(std::make_unique_for_overwrite<State>()), compact_(compact) {}
Writer::~Writer() = default;
Writer::Writer(Writer&&) noexcept = default;
Writer& Writer::operator=(Writer&&) noexcept = default;

void Writer::begin_object() { state_->open('{'); }
void Writer::continue_object(std::string_view object) {
  ASSERT(object.size() >= 2 && object.back() == '}');
  raw(object.substr(0, object.size() - 1));
  state_->follows = object.size() > 2;
}
void Writer::end_object() { state_->close('}'); }
void Writer::begin_array() { state_->open('['); }
void Writer::end_array() { state_->close(']'); }
void Writer::key(std::string_view name) {
  if (is_plain(name)) return state_->plain_key(name);
  state_->before_value();
  state_->quoted(name);
  state_->put(':');
  state_->follows = false;
}
void Writer::field(Name name) { state_->plain_key(name.text()); }
void Writer::null() { raw("null"); }
void Writer::boolean(bool v) { raw(v ? "true" : "false"); }
void Writer::int64(std::int64_t v) {
  state_->before_value();
  state_->digits(v);
}
void Writer::uint64(std::uint64_t v) {
  state_->before_value();
  state_->digits(v);
}
// The shortest digits that read back as the same number. As in JavaScript and Go, only very small and very
// large numbers have an exponent.
void Writer::number(double v) {
  if (!std::isfinite(v)) v = 0;
  const bool plain = v == 0 || (std::abs(v) >= 1e-6 && std::abs(v) < 1e21);
  char digits[40];
  const auto format = plain ? std::chars_format::fixed : std::chars_format::scientific;
  std::string text(digits, std::to_chars(digits, digits + sizeof digits, v, format).ptr);
  if (plain && text.find('.') == text.npos) text += ".0";
  if (!plain) {  // "1e+21" becomes "1e21", and "1e-07" "1e-7"
    const auto sign = text.find('e') + 1;
    if (text[sign + 1] == '0') text.erase(sign + 1, 1);
    if (text[sign] == '+') text.erase(sign, 1);
  }
  raw(text);
}
void Writer::string(std::string_view v) {
  state_->before_value();
  state_->quoted(v);
}
void Writer::raw(std::string_view json) {
  state_->before_value();
  state_->put(json);
}

std::string_view Writer::view() const { return {state_->begin(), state_->size}; }

std::string Writer::take() {
  std::string out(view());
  clear();
  return out;
}

void Writer::clear() {
  state_->size = 0;
  state_->follows = false;
}

Result<std::string> pretty(std::string_view json) {
  constexpr std::size_t kDepthMax = 1024;  // answers wrap JSON that users gave into further objects
  TRY(const auto document, parse(json, {.bytes = json.size(), .depth = kDepthMax}));
  rapidjson::StringBuffer buffer;
  rapidjson::PrettyWriter<rapidjson::StringBuffer> writer(buffer);
  writer.SetIndent(' ', 4);
  ParseAccess::root(document).Accept(writer);
  return std::string(buffer.GetString(), buffer.GetSize()) + "\n";
}

}  // namespace core::json

// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/parser.h"

#include <llhttp.h>

#include <algorithm>
#include <utility>

#include "net/http/server/framing.h"

namespace net::http {
namespace {

Method method_of(std::uint8_t method) {
  switch (method) {
    case HTTP_GET:
      return Method::get;
    case HTTP_HEAD:
      return Method::head;
    case HTTP_POST:
      return Method::post;
    case HTTP_PUT:
      return Method::put;
    case HTTP_DELETE:
      return Method::delete_;
    case HTTP_OPTIONS:
      return Method::options;
    case HTTP_PATCH:
      return Method::patch;
    default:
      return Method::other;
  }
}

}  // namespace

// The request being parsed, and why it was refused. llhttp parses the head; each callback returns 0 to
// continue.
struct RequestParser::Native {
  llhttp_t grammar{};
  const Limits* limits = nullptr;
  Request request;
  HeadLines lines;
  BodyFraming framing;
  Chunks chunks;
  std::size_t header_bytes = 0;
  std::size_t body_bytes_max = 0;
  std::uint64_t body_bytes = 0;
  bool overflows = false;
  bool begun = false;
  bool in_body = false;
  bool complete = false;
  bool expects_continue = false;
  int refusal = 0;
  std::string why;

  int refuse(int status, std::string_view reason) {
    refusal = status;
    why = reason;
    return -1;
  }
  int refuse_over(int status, std::string_view what, std::size_t bytes_max) {
    return refuse(status, std::string(what) + " the limit of " + std::to_string(bytes_max) + " bytes");
  }
  int refuse_body() { return refuse_over(413, "the request body exceeds", body_bytes_max); }
  // Whether the body may have that size.
  bool admits(std::uint64_t bytes) {
    if (overflows || bytes <= body_bytes_max) return true;
    overflows = limits->streams_body && limits->streams_body(request);
    return overflows;
  }
  int count_header(std::size_t bytes) {
    header_bytes += bytes;
    if (header_bytes <= limits->header_bytes_max) return 0;
    return refuse_over(431, "the request line and headers exceed", limits->header_bytes_max);
  }
  int on_target(std::string_view piece) {
    request.target.append(piece);
    return count_header(piece.size());
  }
  int on_name(std::string_view piece) {
    // llhttp accepts spaces in names, which other parsers may take for part of the name or not (RFC 9112
    // §5.1).
    if (piece.find(' ') != std::string_view::npos) return refuse(400, "malformed header name");
    FieldSink(request.headers).name(piece);
    return count_header(piece.size());
  }
  int on_value(std::string_view piece) {
    FieldSink(request.headers).value(piece);
    return count_header(piece.size());
  }
  int on_name_ends() {
    FieldSink(request.headers).name_ends();
    return 0;
  }
  int on_value_ends() {
    FieldSink(request.headers).value_ends();
    return count_header(4);  // counts 4 bytes, so that many empty fields exceed the limit, too
  }
  int on_headers_end() {
    if (grammar.http_major != 1) return refuse(505, "unsupported HTTP version: only HTTP/1.x is supported");
    request.http_1_0 = grammar.http_minor == 0;
    request.method = method_of(grammar.method);
    request.keep_alive = llhttp_should_keep_alive(&grammar) != 0;
    if (!has_one_host(request.headers, request.http_1_0)) return refuse(400, "one Host header is required");
    auto target = parse_target(request.target);
    if (!target.ok()) return refuse(400, "malformed request target");
    request.path = std::move(target->path);
    if (!target->raw_query.empty()) request.query = Query(target->raw_query);
    const auto body = body_framing(request.headers, request.http_1_0);
    if (!body.ok()) return refuse(400, "the length of the request body is ambiguous");
    framing = *body;
    body_bytes_max = limits->body_bytes_for ? limits->body_bytes_for(request.method, request.path)
                                            : limits->body_bytes_max;
    if (!admits(framing.length)) return refuse_body();
    expects_continue = request.headers.has_token("Expect", "100-continue");
    in_body = true;
    complete = !framing.chunked && framing.length == 0;
    // The handler decides about an upgrade; until then this is an ordinary request.
    grammar.upgrade = 0;
    return 1;  // llhttp stops here; Chunks and this parser read the body
  }

  // Each of these consumes what it can of the bytes and returns how many.
  std::size_t take_head(std::string_view bytes) {
    const auto used = lines.feed(bytes);
    const auto problem = llhttp_execute(&grammar, bytes.data(), used);
    if (refusal == 0 && !in_body && problem != HPE_OK)
      refuse(problem == HPE_INVALID_VERSION ? 505 : 400, llhttp_get_error_reason(&grammar));
    if (refusal == 0 && lines.bad()) refuse(400, "a request or header line does not end in CR LF");
    if (refusal == 0 && lines.complete() && !in_body) refuse(400, "malformed request");
    return used;
  }
  bool append(std::string_view piece) {
    body_bytes += piece.size();
    if (!admits(body_bytes)) return refuse_body(), false;
    request.body.append(piece);
    return true;
  }
  std::size_t take_body(std::string_view bytes) {
    if (!framing.chunked) {
      const auto piece = bytes.substr(
          0, static_cast<std::size_t>(std::min<std::uint64_t>(framing.length - body_bytes, bytes.size())));
      append(piece);
      complete = body_bytes == framing.length;
      return piece.size();
    }
    const auto used = chunks.feed(bytes, [this](std::string_view piece) { return append(piece); });
    if (chunks.bad()) refuse(400, "malformed chunk");
    if (refusal == 0 && chunks.overhead() > limits->header_bytes_max)
      refuse_over(431, "the chunk extensions and trailers exceed", limits->header_bytes_max);
    complete = chunks.complete();
    return used;
  }
};

namespace {

using Native = RequestParser::Native;

Native& self(llhttp_t* grammar) { return *static_cast<Native*>(grammar->data); }

template <int (Native::*method)(std::string_view)>
constexpr llhttp_data_cb kData = [](llhttp_t* g, const char* at, std::size_t n) noexcept {
  return (self(g).*method)({at, n});
};
template <int (Native::*method)()>
constexpr llhttp_cb kEvent = [](llhttp_t* g) noexcept { return (self(g).*method)(); };

const llhttp_settings_t& settings() {
  static const llhttp_settings_t table = [] {
    llhttp_settings_t s;
    llhttp_settings_init(&s);
    s.on_message_begin = [](llhttp_t* g) noexcept { return self(g).begun = true, 0; };
    s.on_url = kData<&Native::on_target>;
    s.on_header_field = kData<&Native::on_name>;
    s.on_header_field_complete = kEvent<&Native::on_name_ends>;
    s.on_header_value = kData<&Native::on_value>;
    s.on_header_value_complete = kEvent<&Native::on_value_ends>;
    s.on_headers_complete = kEvent<&Native::on_headers_end>;
    return s;
  }();
  return table;
}

void begin(Native& native, const RequestParser::Limits& limits) {
  llhttp_init(&native.grammar, HTTP_REQUEST, &settings());
  native.grammar.data = &native;
  native.limits = &limits;
}

core::Errc code_of(int status) {
  switch (status) {
    case 413:
    case 431:
      return core::Errc::too_large;
    case 505:
      return core::Errc::unsupported;
    default:
      return core::Errc::invalid;
  }
}

}  // namespace

RequestParser::RequestParser(const Limits& limits) : native_(std::make_unique<Native>()) {
  begin(*native_, limits);
}
RequestParser::~RequestParser() = default;

core::Result<std::size_t> RequestParser::feed(core::ByteView bytes) {
  ASSERT(!complete_);
  ASSERT(refusal_status_ == 0);
  auto& native = *native_;
  std::size_t used = 0;
  const bool streaming = native.overflows;
  while (used < bytes.size() && !native.complete && native.refusal == 0 && native.overflows == streaming) {
    const auto rest = bytes.substr(used);
    used += native.in_body ? native.take_body(rest) : native.take_head(rest);
  }
  begun_ = native.begun;
  if (native.refusal != 0) {
    refusal_status_ = native.refusal;
    return core::Error{code_of(native.refusal), native.why};
  }
  complete_ = native.complete;
  return used;
}

Request RequestParser::take() {
  ASSERT(complete_);
  auto request = std::move(native_->request);
  const auto* const limits = native_->limits;
  *native_ = Native{};
  begin(*native_, *limits);
  complete_ = begun_ = false;
  return request;
}

bool RequestParser::overflows() const { return native_->overflows; }

Request RequestParser::take_head() {
  ASSERT(native_->overflows);
  auto request = std::exchange(native_->request, {});
  request.body_continues = true;
  return request;
}

core::Bytes RequestParser::take_body() { return std::exchange(native_->request.body, {}); }

bool RequestParser::take_expects_continue() { return std::exchange(native_->expects_continue, false); }

}  // namespace net::http

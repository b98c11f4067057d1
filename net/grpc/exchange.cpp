// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/exchange.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/assert.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "net/grpc/status.h"

namespace net::grpc {
namespace {

using core::Errc;
using core::Error;

// Each message is preceded by a compression flag (1 byte) and its length (4 bytes).
constexpr std::size_t kPrefixBytes = 5;

core::Bytes with_prefix(core::ByteView message) {
  const auto size = message.size();
  core::Bytes out(1, '\0');
  for (const int shift : {24, 16, 8, 0}) out.push_back(static_cast<char>(size >> shift));
  out += message;
  return out;
}

std::size_t size_in(core::ByteView prefix) {
  std::size_t size = 0;
  for (const char byte : prefix.substr(1, 4)) size = size << 8 | static_cast<unsigned char>(byte);
  return size;
}

nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));  // nghttp2 copies them
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

std::string_view text(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

}  // namespace

struct Exchange::State {
  nghttp2_session* session = nullptr;
  core::Bytes to_send;
  std::size_t sent = 0;
  std::string http_status, message;
  std::optional<std::uint32_t> status;
  bool complete = false;  // the server has ended its side of the call
  core::Bytes received;   // with the prefix
  std::optional<core::Result<core::Bytes>> outcome;

  ~State() { nghttp2_session_del(session); }

  void end(core::Result<core::Bytes> how) {
    if (!outcome) outcome = std::move(how);
  }
  void fail(std::string why) { end(Error{Errc::corrupt, "no gRPC answer: " + std::move(why)}); }

  void on_header(std::string_view name, std::string_view value) {
    if (name == ":status") http_status = value;
    if (name == "grpc-message") message = value;
    if (name == "grpc-status") status = core::parse_integer<std::uint32_t>(value).value_or(2);
  }
  void on_data(core::ByteView bytes) {
    received += bytes;
    if (received.size() >= kPrefixBytes && size_in(received) > core::limits::kGrpcMessageBytesMax)
      end(Error{Errc::too_large, "the gRPC response exceeds 4 MiB"});
    else if (received.size() > kPrefixBytes + core::limits::kGrpcMessageBytesMax)
      fail("the response has more than one message");
  }
  void on_close(std::uint32_t error) {
    if (status && complete) return end(whole_answer());
    if (!http_status.empty() && http_status != "200") return fail("HTTP status " + http_status);
    if (error != NGHTTP2_NO_ERROR)
      return end(Error{Errc::unavailable,
                       std::string("the server reset the gRPC call: ") + nghttp2_http2_strerror(error)});
    fail("the response ends without a status");
  }
  core::Result<core::Bytes> whole_answer() {
    TRY(status_from(*status, message));
    if (received.size() < kPrefixBytes)
      return Error{Errc::corrupt, "no gRPC answer: the response has no message"};
    if (received[0] != 0)
      return Error{Errc::corrupt,
                   "the gRPC response is compressed, but this client does not support compression"};
    if (received.size() != kPrefixBytes + size_in(received))
      return Error{Errc::corrupt, "no gRPC answer: the message's size does not match its length prefix"};
    return received.substr(kPrefixBytes);
  }
  void submit(const Request& request);
  static nghttp2_session_callbacks* callbacks();
};

nghttp2_session_callbacks* Exchange::State::callbacks() {
  nghttp2_session_callbacks* out = nullptr;
  ASSERT(nghttp2_session_callbacks_new(&out) == 0);
  nghttp2_session_callbacks_set_on_header_callback(
      out, [](nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
              const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* self) {
        static_cast<State*>(self)->on_header(text(name, name_size), text(value, value_size));
        return 0;
      });
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
      out, [](nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* data, std::size_t size,
              void* self) {
        static_cast<State*>(self)->on_data(text(data, size));
        return 0;
      });
  nghttp2_session_callbacks_set_on_frame_recv_callback(
      out, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
        const bool carries_data = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
        if (carries_data && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0)
          static_cast<State*>(self)->complete = true;
        return 0;
      });
  nghttp2_session_callbacks_set_on_stream_close_callback(
      out, [](nghttp2_session*, std::int32_t, std::uint32_t error, void* self) {
        static_cast<State*>(self)->on_close(error);
        return 0;
      });
  return out;
}

void Exchange::State::submit(const Request& request) {
  const auto ms = std::chrono::ceil<std::chrono::milliseconds>(request.timeout).count();
  const auto timeout = std::to_string(std::clamp<std::int64_t>(ms, 1, 99'999'999)) + "m";  // 8 digits at most
  const std::array headers = {header(":method", "POST"),
                              header(":scheme", request.scheme),
                              header(":path", request.method),
                              header(":authority", request.authority),
                              header("content-type", "application/grpc"),
                              header("te", "trailers"),
                              header("grpc-timeout", timeout),
                              header("user-agent", "grpc-nomad")};
  nghttp2_data_provider body{};
  body.read_callback = [](nghttp2_session*, std::int32_t, std::uint8_t* out, std::size_t most,
                          std::uint32_t* flags, nghttp2_data_source*, void* user) -> ssize_t {
    auto& self = *static_cast<State*>(user);
    const auto part = std::min(most, self.to_send.size() - self.sent);
    std::memcpy(out, self.to_send.data() + self.sent, part);
    self.sent += part;
    if (self.sent == self.to_send.size()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(part);
  };
  const auto stream =
      nghttp2_submit_request(session, nullptr, headers.data(), headers.size(), &body, nullptr);
  if (stream < 0)
    end(core::invalid(std::string("cannot send the gRPC request: ") + nghttp2_strerror(stream)));
}

Exchange::Exchange(Request request) : state_(new State) {
  auto* callbacks = State::callbacks();
  ASSERT(nghttp2_session_client_new(&state_->session, callbacks, state_.get()) == 0);
  nghttp2_session_callbacks_del(callbacks);
  state_->to_send = with_prefix(request.message);
  const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
  ASSERT(nghttp2_submit_settings(state_->session, NGHTTP2_FLAG_NONE, &no_push, 1) == 0);
  state_->submit(request);
}

Exchange::~Exchange() = default;

void Exchange::feed(core::ByteView bytes) {
  if (over()) return;
  const auto read = nghttp2_session_mem_recv(
      state_->session, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (read < 0)
    state_->fail(std::string("the server does not speak valid HTTP/2: ") +
                 nghttp2_strerror(static_cast<int>(read)));
}

void Exchange::feed_end() {
  state_->end(Error{Errc::unavailable, "the server closed the connection before it answered"});
}

core::Bytes Exchange::take_output() {
  core::Bytes out;
  const std::uint8_t* bytes = nullptr;
  for (;;) {
    const auto size = nghttp2_session_mem_send(state_->session, &bytes);
    if (size <= 0) break;
    out += text(bytes, static_cast<std::size_t>(size));
  }
  // nghttp2 stops reading after a protocol error; the GOAWAY frame that reports it is in `out`.
  if (nghttp2_session_want_read(state_->session) == 0) state_->fail("the server does not speak valid HTTP/2");
  return out;
}

bool Exchange::over() const { return state_->outcome.has_value(); }

core::Result<core::Bytes> Exchange::take_outcome() {
  ASSERT(over());
  return std::move(*state_->outcome);
}

}  // namespace net::grpc

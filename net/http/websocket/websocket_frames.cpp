// SPDX-License-Identifier: MPL-2.0
#include "net/http/websocket/websocket_frames.h"

#include <sys/random.h>
#include <wslay/wslay.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "core/base/assert.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace net::http {
namespace {

constexpr std::size_t kReasonBytesMax = 123;  // a control frame has 125, two of which are the code

const std::uint8_t* bytes_of(core::ByteView text) {
  return reinterpret_cast<const std::uint8_t*>(text.data());
}

// Cuts between characters only: a close frame with invalid UTF-8 is malformed.
std::string_view short_reason(std::string_view text) {
  if (text.size() <= kReasonBytesMax) return text;
  std::size_t size = kReasonBytesMax;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) --size;
  return text.substr(0, size);
}

}  // namespace

struct WebSocketFrames::State {
  wslay_event_context_ptr frames = nullptr;
  core::ByteView unread;  // while feed() runs
  const std::function<void(core::ByteView)>* on_message = nullptr;
  core::Bytes out;
  std::optional<WebSocketEnd> ended;

  ssize_t read(std::uint8_t* into, std::size_t size) {
    const auto n = std::min(size, unread.size());
    if (n == 0) {
      wslay_event_set_error(frames, WSLAY_ERR_WOULDBLOCK);
      return -1;
    }
    std::memcpy(into, unread.data(), n);
    unread.remove_prefix(n);
    return static_cast<ssize_t>(n);
  }
  ssize_t write(const std::uint8_t* data, std::size_t size) {
    out.append(reinterpret_cast<const char*>(data), size);
    return static_cast<ssize_t>(size);
  }
  void take(const wslay_event_on_msg_recv_arg& message) {
    const core::ByteView text(reinterpret_cast<const char*>(message.msg), message.msg_length);
    if (message.opcode == WSLAY_CONNECTION_CLOSE)
      on_close(message.status_code, text.substr(std::min<std::size_t>(2, text.size())));
    else if (!wslay_is_ctrl_frame(message.opcode))
      (*on_message)(text);
  }
  // wslay checks the reason only if the frame arrives in one piece: it skips two bytes of each piece for the
  // code.
  void on_close(std::uint16_t code, std::string_view reason) {
    if (core::utf8::find_invalid(reason) != std::string_view::npos)
      return;  // feed() takes it for a malformed frame
    ended = {.code = code == 0 ? WebSocketEnd::kNoCode : code, .reason = std::string(reason)};
  }
};

namespace {

template <class State>
constexpr wslay_event_callbacks kWebSocketCallbacks = {
    .recv_callback = [](wslay_event_context_ptr, std::uint8_t* into, std::size_t size, int,
                        void* state) noexcept { return static_cast<State*>(state)->read(into, size); },
    .send_callback = [](wslay_event_context_ptr, const std::uint8_t* data, std::size_t size, int,
                        void* state) noexcept { return static_cast<State*>(state)->write(data, size); },
    // Masking protects proxies: a web page could otherwise send bytes that look like an HTTP request. It
    // keeps nothing secret.
    .genmask_callback =
        [](wslay_event_context_ptr, std::uint8_t* into, std::size_t size, void*) noexcept {
          return ::getrandom(into, size, 0) == static_cast<ssize_t>(size) ? 0 : -1;
        },
    .on_frame_recv_start_callback = nullptr,
    .on_frame_recv_chunk_callback = nullptr,
    .on_frame_recv_end_callback = nullptr,
    .on_msg_recv_callback = [](wslay_event_context_ptr, const wslay_event_on_msg_recv_arg* message,
                               void* state) noexcept { static_cast<State*>(state)->take(*message); }};

}  // namespace

WebSocketFrames::WebSocketFrames(Side side) : state_(std::make_unique<State>()) {
  const auto made =
      side == Side::server
          ? wslay_event_context_server_init(&state_->frames, &kWebSocketCallbacks<State>, state_.get())
          : wslay_event_context_client_init(&state_->frames, &kWebSocketCallbacks<State>, state_.get());
  ASSERT(made == 0);  // fails only when out of memory
  wslay_event_config_set_max_recv_msg_length(state_->frames, core::limits::kWebSocketMessageBytesMax);
}
WebSocketFrames::~WebSocketFrames() { wslay_event_context_free(state_->frames); }

// A malformed frame or a message that is too large is answered with a close frame; later bytes are ignored.
void WebSocketFrames::feed(core::ByteView bytes, const std::function<void(core::ByteView)>& on_message) {
  if (state_->ended) return;
  state_->unread = bytes;
  state_->on_message = &on_message;
  const int read = wslay_event_recv(state_->frames);
  state_->unread = {};
  if (!state_->ended && (read != 0 || wslay_event_get_read_enabled(state_->frames) == 0))
    state_->ended = {.code = WebSocketEnd::kBroken,
                     .reason = "received an invalid or oversized WebSocket message"};
}

// Written at once: wslay sends control frames first, so a close frame would overtake a queued message.
void WebSocketFrames::send(core::ByteView text) {
  const wslay_event_msg message{WSLAY_TEXT_FRAME, bytes_of(text), text.size()};
  (void)wslay_event_queue_msg(state_->frames, &message);  // refused after a close frame
  (void)wslay_event_send(state_->frames);
}

void WebSocketFrames::close(const WebSocketEnd& end) {
  const auto reason = short_reason(end.reason);
  (void)wslay_event_queue_close(state_->frames, end.code, bytes_of(reason), reason.size());
}

core::Bytes WebSocketFrames::take_output() {
  (void)wslay_event_send(state_->frames);  // write() accepts everything
  return std::exchange(state_->out, {});
}

const std::optional<WebSocketEnd>& WebSocketFrames::ended() const { return state_->ended; }

}  // namespace net::http

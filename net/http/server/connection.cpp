// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/connection.h"

#include "core/base/limits.h"

#include <utility>

namespace net::http {
namespace {

// Pieces up to this size are copied into the previous buffer, which is cheaper than one more buffer in the
// write.
constexpr std::size_t kCopyBytesMax = 8 * core::limits::kKiB;
// When this much waits for a client that does not read, no further output is produced until it does.
constexpr std::size_t kUnsentBytesHigh = 256 * core::limits::kKiB;
// The limit for streamed responses. It is lower because thousands of clients may follow the same stream
// without reading.
constexpr std::size_t kUnsentPiecesHigh = 32 * core::limits::kKiB;
// Pipelined bytes buffered while a request is being handled; beyond this, reading stops.
constexpr std::size_t kInputBytesMax = 64 * core::limits::kKiB;
// How long the client may take to close its side after we closed ours.
constexpr core::Duration kLinger = std::chrono::seconds(2);

// TCP keepalive detects a client that vanished while it waits for a blocking query.
constexpr core::Duration kKeepalive = std::chrono::seconds(30);

}  // namespace

Connection::Connection(ConnectionOwner& owner, uv::Stream stream, uv::Address peer)
    : owner_(owner), peer_(std::move(peer)), parser_(owner.limits()), stream_(std::move(stream)) {
  set_deadline();
  stream_.keepalive(kKeepalive);
  stream_.on_drained([this] { on_sent(); });
  stream_.read([this](core::ByteView bytes) { on_bytes(bytes); },
               [this](core::Status status) { on_end(std::move(status)); });
}

Connection::~Connection() {
  if (exchange_ != nullptr) exchange_->lose();
}

// ---- in ------------------------------------------------------------------------------------------

void Connection::on_bytes(core::ByteView bytes) {
  if (phase_ != Phase::open) return;
  if (exchange_ == nullptr && input_.empty() && unsent_bytes() < kUnsentBytesHigh) {
    process(bytes);
    return settle();
  }
  input_.append(bytes);
  if (body_wanted()) owner_.settle_later(*this);
  if (input_.size() < kInputBytesMax) return;
  paused_ = true;
  stream_.pause();
}

void Connection::on_end(core::Status status) {
  if (!status.ok() || phase_ != Phase::open) return drop();
  peer_finished_ = true;
  if (exchange_ == nullptr && input_.empty()) return drop();
  if (exchange_ == nullptr) return;
  if (body_wanted()) owner_.settle_later(*this);
  // A half-closed client is treated as gone if it was reading a stream, because a stream may never end. It
  // may still read a single response.
  if (exchange_->streaming) return drop();
  exchange_->gone = true;
  if (const auto tell = std::exchange(exchange_->on_gone, nullptr)) tell();
}

// Parses and handles until a request is left waiting for its answer, or the bytes are used up.
void Connection::process(core::ByteView bytes) {
  processing_ = true;
  while (!bytes.empty() && exchange_ == nullptr && phase_ == Phase::open && take_over_ == nullptr &&
         unsent_bytes() < kUnsentBytesHigh) {
    const auto used = parser_.feed(bytes);
    if (!used.ok()) {
      refuse(used.error());
      bytes = {};
      break;
    }
    bytes.remove_prefix(*used);
    if (parser_.overflows()) {
      dispatch(parser_.take_head());
      break;
    }
    if (parser_.take_expects_continue() && !parser_.complete()) append_text(kContinue);
    if (parser_.complete()) dispatch(parser_.take());
  }
  processing_ = false;
  if (phase_ == Phase::open) input_.assign(bytes);
}

void Connection::refuse(const core::Error& why) {
  const int status = parser_.refusal_status();
  auto response = Response::text(
      status, why.code == core::Errc::too_large ? std::string_view(why.detail) : reason_phrase(status));
  core::Bytes head;
  append_head(head, {.response = response, .date = owner_.date(), .keep_alive = false});
  append_text(head);
  append_body(response);
  phase_ = Phase::closing;
}

// A client that waits for "100 Continue" gets it only now, when the handler has accepted the request.
void Connection::read_body(Exchange&) {
  if (parser_.take_expects_continue()) append_text(kContinue);
  owner_.settle_later(*this);
}

void Connection::pass_body() {
  if (!body_wanted()) return;
  const auto pass = [this](core::Result<core::Bytes> result) {
    std::exchange(exchange_->on_body, nullptr)(std::move(result));
  };
  if (const auto input = std::exchange(input_, {}); !input.empty() && !parser_.complete())
    if (const auto used = parser_.feed(input); !used.ok()) return pass(used.error());
  if (auto bytes = parser_.take_body(); !bytes.empty() || parser_.complete()) return pass(std::move(bytes));
  if (peer_finished_) pass(core::invalid("the request's body is shorter than announced"));
}

void Connection::dispatch(Request&& request) {
  request.peer = peer_;
  auto exchange = std::make_shared<Exchange>();
  exchange->carrier = this;
  // The handler may leave a streamed body unread, so no request can follow it.
  exchange->keep_alive = request.keep_alive && !request.body_continues;
  receiving_ = false;
  exchange->http_1_0 = request.http_1_0;
  exchange->is_head = request.method == Method::head;
  exchange_ = exchange.get();
  owner_.handle(std::move(request), Responder(std::move(exchange)));
}

// ---- out -----------------------------------------------------------------------------------------

void Connection::send(Exchange& exchange, Response response) {
  const bool keep = exchange.keep_alive && !last_request();
  core::Bytes head;
  head.reserve(256 + response.headers.wire().size() +
               (response.body.size() <= kCopyBytesMax ? response.body.size() : 0));
  append_head(
      head, {.response = response, .date = owner_.date(), .keep_alive = keep, .http_1_0 = exchange.http_1_0});
  append_owned(std::move(head));
  if (!exchange.is_head && status_has_body(response.status)) append_body(response);
  if (!keep) phase_ = Phase::closing;
  end_exchange(exchange);
}

void Connection::start(Exchange& exchange, Response head) {
  exchange.streaming = true;
  exchange.chunked = !exchange.http_1_0;
  exchange.keep_alive = exchange.keep_alive && exchange.chunked && !last_request();
  core::Bytes text;
  append_head(text, {.response = head,
                     .date = owner_.date(),
                     .framing = exchange.chunked ? Framing::chunked : Framing::close,
                     .keep_alive = exchange.keep_alive});
  append_text(text);
  if (!head.body.empty()) write(exchange, head.body.text());
  owner_.settle_later(*this);
}

bool Connection::write(Exchange& exchange, core::Bytes piece) {
  if (!piece.empty() && !exchange.is_head) {
    if (exchange.chunked) {
      core::Bytes head;
      append_chunk_head(head, piece.size());
      append_text(head);
    }
    if (piece.size() <= kCopyBytesMax) {
      append_text(piece);
    } else {
      out_bytes_ += piece.size();
      out_.emplace_back(std::move(piece));
      // What follows goes into a buffer of its own: appending to the piece would copy it.
      if (exchange.chunked) out_.emplace_back(core::Bytes());
    }
    if (exchange.chunked) append_text(kChunkEnd);
  }
  owner_.settle_later(*this);
  if (unsent_bytes() < kUnsentPiecesHigh) return true;
  exchange.wants_drained = true;
  return false;
}

void Connection::finish(Exchange& exchange) {
  if (exchange.chunked && !exchange.is_head) append_text(kLastChunk);
  if (!exchange.keep_alive) phase_ = Phase::closing;
  end_exchange(exchange);
}

void Connection::upgrade(Exchange& exchange, Response head, Responder::TakeOver take_over) {
  core::Bytes text;
  append_head(text, {.response = head, .date = owner_.date()});
  append_text(text);
  take_over_ = std::move(take_over);
  end_exchange(exchange);
}

// The last responder was destroyed without an answer, which is a bug in the handler. The client gets a 500,
// or sees its stream cut off.
void Connection::abandon(Exchange& exchange) {
  if (!exchange.streaming) return send(exchange, Response::text(500, "no answer"));
  exchange_ = nullptr;
  exchange.carrier = nullptr;
  phase_ = Phase::closing;  // without the last chunk: the client sees that it is cut off
  owner_.settle_later(*this);
}

void Connection::end_exchange(Exchange& exchange) {
  ASSERT(exchange_ == &exchange);
  exchange_ = nullptr;
  exchange.end();
  if (!processing_) owner_.settle_later(*this);
}

// Takes over the memory, which may have room for what follows, unless there is a buffer to append to.
void Connection::append_owned(core::Bytes&& text) {
  if (!out_.empty()) return append_text(text);
  out_bytes_ += text.size();
  out_.emplace_back(std::move(text));
}

void Connection::append_text(core::ByteView text) {
  out_bytes_ += text.size();
  core::Bytes* last = out_.empty() ? nullptr : out_.back().owned();
  if (last != nullptr && last->size() + text.size() <= kUnsentBytesHigh) {
    last->append(text);
  } else {
    out_.emplace_back(core::Bytes(text));
  }
}

void Connection::append_body(Response& response) {
  if (response.body.size() <= kCopyBytesMax) {
    for (const auto& piece : response.body.pieces()) append_text(piece.view());
    return;
  }
  out_bytes_ += response.body.size();
  for (auto& piece : std::move(response.body).take_pieces()) out_.push_back(std::move(piece));
}

void Connection::flush() {
  if (out_.empty()) return;
  out_bytes_ = 0;
  core::Bytes* const only = out_.size() == 1 ? out_.front().owned() : nullptr;
  if (only == nullptr) return stream_.write(std::exchange(out_, {}));
  auto bytes = std::move(*only);
  out_.clear();
  stream_.write(std::move(bytes));
}

// ---- progress ------------------------------------------------------------------------------------

// Runs at the end of a turn: handles pipelined requests that are waiting, writes the output, and closes the
// connection after its last response. May destroy the connection.
void Connection::settle() {
  pass_body();
  flush();
  while (!input_.empty() && exchange_ == nullptr && phase_ == Phase::open && take_over_ == nullptr &&
         unsent_bytes() < kUnsentBytesHigh) {
    const auto input = std::exchange(input_, {});
    process(input);
    flush();
  }
  if (take_over_ != nullptr) {
    auto take_over = std::move(take_over_);
    auto stream = std::move(stream_);
    // No callback may reach this connection from here on; the new owner starts reading when it is ready.
    stream.on_drained({});
    stream.read([](core::ByteView) {}, [](core::Status) {});
    stream.pause();
    auto leftover = std::move(input_);
    drop();
    return take_over(std::move(stream), std::move(leftover));
  }
  if (paused_ && phase_ == Phase::open && input_.size() < kInputBytesMax) {
    paused_ = false;
    stream_.resume();
  }
  set_deadline();
  tell_drained();
  if (exchange_ != nullptr || unsent_bytes() > 0) return;
  if (peer_finished_ && phase_ == Phase::open && input_.empty()) return drop();
  if (phase_ == Phase::closing) linger();
}

void Connection::on_sent() {
  if (phase_ == Phase::lingering) return;
  settle();
}

void Connection::tell_drained() {
  if (exchange_ == nullptr || !exchange_->wants_drained || unsent_bytes() > 0) return;
  exchange_->wants_drained = false;
  if (const auto tell = exchange_->on_drained) tell();
}

// If the client is still sending, closing at once makes the kernel send a reset, which can destroy the
// response before the client reads it.
void Connection::linger() {
  if (peer_finished_) return drop();
  phase_ = Phase::lingering;
  stream_.shutdown();
  stream_.resume();
  deadline_ = owner_.now() + kLinger;
}

void Connection::set_deadline() {
  if (phase_ == Phase::lingering) return;
  const auto now = owner_.now();
  unsent_at_deadline_ = unsent_bytes();
  if (parser_.mid_request() && exchange_ == nullptr) {
    // The deadline runs from the request's first byte, so a client that sends slowly does not extend it.
    if (!receiving_) deadline_ = now + owner_.request_timeout();
    receiving_ = true;
    return;
  }
  receiving_ = false;
  if (body_wanted()) {  // a streamed body may take any time, as long as it does not stall
    deadline_ = now + owner_.request_timeout();
    return;
  }
  deadline_ =
      exchange_ != nullptr && unsent_at_deadline_ == 0 ? core::Instant::max() : now + owner_.idle_timeout();
}

bool Connection::overdue(core::Instant now) {
  if (now < deadline_) return false;
  const auto unsent = unsent_bytes();
  if (phase_ == Phase::lingering || unsent == 0 || unsent >= unsent_at_deadline_) return true;
  unsent_at_deadline_ = unsent;  // the client reads slowly, but it does read
  deadline_ = now + owner_.idle_timeout();
  return false;
}

}  // namespace net::http

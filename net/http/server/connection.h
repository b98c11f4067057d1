// SPDX-License-Identifier: MPL-2.0
// One client's connection: private to the server.
//
// Happy path: bytes -> parser -> request -> handler; the response is appended to `out_`, the next request in
// the same bytes is parsed, and one write at the end of the turn carries all responses. One request is
// handled at a time, which keeps pipelined responses in order.
//
// Failures: a refused request gets an error response, and then the connection is closed; a client that stops
// sending, or reading, is dropped when its deadline passes (the server checks the deadlines); a broken
// connection calls the handler's on_gone and is destroyed.
#pragma once

#include <memory>
#include <vector>

#include "core/base/time.h"
#include "net/http/server/exchange.h"
#include "net/http/server/parser.h"
#include "net/http/wire.h"
#include "net/uv/stream.h"

namespace net::http {

class Connection;

// What a connection needs of its server.
class ConnectionOwner {
 public:
  virtual const RequestParser::Limits& limits() const = 0;
  virtual core::Instant now() const = 0;
  virtual std::string_view date() = 0;  // for responses; valid until the next call
  virtual core::Duration idle_timeout() const = 0;
  virtual core::Duration request_timeout() const = 0;
  virtual void handle(Request&& request, Responder&& responder) = 0;
  // Calls settle() on the connection at the end of this turn.
  virtual void settle_later(Connection& connection) = 0;
  // Removes the connection from the server; it is destroyed with the returned pointer.
  virtual std::unique_ptr<Connection> release(Connection& connection) = 0;

 protected:
  ~ConnectionOwner() = default;
};

class Connection final : public Carrier {
 public:
  Connection(ConnectionOwner& owner, uv::Stream stream, uv::Address peer);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  // Called by the responder.
  void send(Exchange& exchange, Response response) override;
  void start(Exchange& exchange, Response head) override;
  bool write(Exchange& exchange, core::Bytes piece) override;
  void finish(Exchange& exchange) override;
  void upgrade(Exchange& exchange, Response head, Responder::TakeOver take_over) override;
  void abandon(Exchange& exchange) override;
  void read_body(Exchange& exchange) override;

  // Called by the server.
  void settle();
  // Whether the deadline has passed without progress; the server then drops the connection.
  bool overdue(core::Instant now);
  const uv::Address& peer() const { return peer_; }
  std::size_t slot = 0;  // its index in the server's table
  // It is in the server's list. Only the server resets this: the connection may settle and end before its
  // turn.
  bool settle_scheduled = false;

 private:
  enum class Phase {
    open,       // requests are welcome
    closing,    // the last response is being written
    lingering,  // our side is closed; input is discarded until the client closes
  };

  void on_bytes(core::ByteView bytes);
  void on_end(core::Status status);
  void process(core::ByteView bytes);
  void refuse(const core::Error& why);
  void dispatch(Request&& request);
  bool body_wanted() const { return exchange_ != nullptr && exchange_->on_body != nullptr; }
  void pass_body();
  void on_sent();
  void end_exchange(Exchange& exchange);
  void append_owned(core::Bytes&& text);
  void append_text(core::ByteView text);
  void append_body(Response& response);
  void flush();
  void tell_drained();
  void linger();
  void drop() { owner_.release(*this); }
  void set_deadline();
  // The client has closed its sending side, and no request is left to handle after this one.
  bool last_request() const { return peer_finished_ && input_.empty() && !processing_; }
  std::size_t unsent_bytes() const { return out_bytes_ + stream_.queued_bytes(); }

  ConnectionOwner& owner_;
  uv::Address peer_;
  RequestParser parser_;
  Exchange* exchange_ = nullptr;  // being handled; owned by its responders
  core::Bytes input_;             // arrived and not parsed, because a request is being handled
  std::vector<uv::Buffer> out_;   // answered and not written yet
  std::size_t out_bytes_ = 0;
  core::Instant deadline_ = core::Instant::max();
  std::size_t unsent_at_deadline_ = 0;
  Phase phase_ = Phase::open;
  bool processing_ = false;
  bool paused_ = false;
  bool peer_finished_ = false;
  bool receiving_ = false;  // a request has begun to arrive and its deadline runs
  Responder::TakeOver take_over_;
  uv::Stream stream_;
};

}  // namespace net::http

// SPDX-License-Identifier: MPL-2.0
// What is behind a Responder: the state of one request, and the interface through which its response is sent.
// For code that creates responders: the server's connections, and net/relay.
#pragma once

#include <functional>

#include "core/base/assert.h"
#include "net/http/server/responder.h"

namespace net::http {

struct Exchange;

// Sends responses to clients. Callers pass an exchange that has not been answered yet.
class Carrier {
 public:
  virtual void send(Exchange& exchange, Response response) = 0;
  virtual void start(Exchange& exchange, Response head) = 0;
  virtual bool write(Exchange& exchange, core::Bytes piece) = 0;
  virtual void finish(Exchange& exchange) = 0;
  // The exchange has an on_body to call. Only for a request whose body continues.
  virtual void read_body(Exchange&) { UNREACHABLE(); }
  virtual void upgrade(Exchange& exchange, Response head, Responder::TakeOver take_over) = 0;
  // The last responder was destroyed before the response was sent, or before a stream was finished.
  virtual void abandon(Exchange& exchange) = 0;

 protected:
  ~Carrier() = default;
};

// Shared by copies of its Responder.
struct Exchange {
  Carrier* carrier = nullptr;  // null once answered, or once the client is gone
  bool keep_alive = true;
  bool http_1_0 = false;
  bool is_head = false;
  bool streaming = false;
  bool chunked = false;
  bool gone = false;
  bool wants_drained = false;
  std::function<void()> on_gone;
  std::function<void()> on_drained;
  std::function<void(const Response*)> on_answer;
  uv::Done<core::Bytes> on_body;

  ~Exchange();
  void answered(const Response* response);
  // Called when the response is complete. May destroy this exchange, if its own callbacks held the last
  // responder.
  void end();
  // The client is gone: calls the handler's on_gone. May destroy this exchange.
  void lose();
};

}  // namespace net::http

// SPDX-License-Identifier: MPL-2.0
// Sends the response to one client. A handler gets it with the request and answers once, now or later, from
// the loop. It may be copied. When the last copy is destroyed without an answer the client gets a 500; an
// unfinished stream is cut off, so that the client does not take it for complete.
//
// Once the client is gone all functions do nothing, so handlers need not check before a late answer.
#pragma once

#include <functional>
#include <memory>

#include "net/http/message.h"
#include "net/uv/done.h"
#include "net/uv/stream.h"

namespace net::http {

struct Exchange;

class Responder {
 public:
  // Gets the connection and the bytes that came after the request.
  using TakeOver = std::function<void(uv::Stream, core::Bytes leftover)>;

  explicit Responder(std::shared_ptr<Exchange> exchange) : exchange_(std::move(exchange)) {}

  // For a request with body_continues: gets the next bytes of the body, and none at its end. The client sends
  // only as fast as this is called. REQUIRES: not answered yet; the previous call is done.
  void read_body(uv::Done<core::Bytes> done) const;

  // Sends the whole response. REQUIRES: not answered yet.
  void send(Response response) const;

  // Or streams it: the head (its body, if any, is the first piece), then pieces, then finish(). REQUIRES: not
  // answered yet.
  void start(Response head) const;
  // Sent by the end of this turn. Returns false when too much is waiting for the client: continue after
  // on_drained, or memory grows without limit. REQUIRES: started, not finished.
  bool write(core::Bytes piece) const;
  void finish() const;
  // Called each time the client has read everything after write() returned false.
  void on_drained(std::function<void()> fn) const;

  // Responds with `head` (101) and hands the connection over, for protocols that begin as HTTP.
  void upgrade(Response head, TakeOver take_over) const;

  // Called once if the client closes before the answer is complete. A client that only closed its
  // sending side still gets the answer.
  void on_gone(std::function<void()> fn) const;
  bool gone() const;

  // For observers beside the handler. Each is called once: with the response or its head when the handler
  // gives it, also if the client is gone by then; with null if the handler never does.
  void on_answer(std::function<void(const Response*)> fn) const;

 private:
  std::shared_ptr<Exchange> exchange_;  // shared with copies; see above for the last one
};

}  // namespace net::http

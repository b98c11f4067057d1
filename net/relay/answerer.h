// SPDX-License-Identifier: MPL-2.0
// Handles requests that other agents forward over RPC, as if they had come over HTTP.
#pragma once

#include <memory>
#include <set>

#include "net/http/server/server.h"
#include "net/rpc/reply.h"

namespace net::relay {

class Answerer {
 public:
  explicit Answerer(http::Handler handler) : handler_(std::move(handler)) {}
  Answerer(const Answerer&) = delete;
  Answerer& operator=(const Answerer&) = delete;
  // Calls on_gone for requests that are not answered yet.
  ~Answerer();

  // Passes the request to the handler; `passed` says whether it may be forwarded again.
  void answer(const rpc::Inbound& inbound, http::Passed passed);

 private:
  class Relayed;
  http::Handler handler_;
  std::set<Relayed*> open_;
};

}  // namespace net::relay

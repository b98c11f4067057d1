// SPDX-License-Identifier: MPL-2.0
// A request that switches its connection to another protocol. The bytes after the response head belong to the
// caller.
#pragma once

#include <memory>

#include "net/http/client/client.h"
#include "net/uv/stream.h"

namespace net::http {

struct Switched {
  Response head;
  uv::Stream stream;     // not being read yet
  core::Bytes leftover;  // bytes that arrived after the head
};

class Switching {
 public:
  struct State;

  // `request` must have the headers that ask for the protocol. `done` is called once, after the constructor
  // has returned, and may destroy this object. If the server answers without switching, the error is
  // Errc::rejected with the response's text, not_found (404) or denied (403); other errors as for Client. Old
  // container engines answer 200 instead of 101: set `switches_by_200`.
  struct Options {
    core::Duration timeout = std::chrono::seconds(10);
    bool switches_by_200 = false;
  };
  Switching(uv::Loop& loop, const uv::HostPort& server, Outgoing request, Options options,
            uv::Done<Switched> done);
  Switching(const Switching&) = delete;
  Switching& operator=(const Switching&) = delete;
  ~Switching();

 private:
  std::unique_ptr<State> state_;
};

}  // namespace net::http

// SPDX-License-Identifier: MPL-2.0
// The first step of a connection of an agent that has TLS. Private to net/rpc.
//
// Happy path: the dialing side begins a TLS handshake; the accepting side sees by the first byte whether its
// peer does. The result is an encrypted stream and the names in the peer's certificate, or, for a peer that
// does not speak TLS, the stream as it was: whether that will do is for the caller to decide.
// Failures: a refused certificate, a broken stream, and Errc::unsupported if a dialed peer does not speak
// TLS.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "net/rpc/tls.h"
#include "net/tls/handshake.h"

namespace net::rpc {

enum class Side { dialed, accepted };

class Opening {
 public:
  struct Opened {
    uv::Stream stream;
    std::optional<std::vector<std::string>> names;  // none: without TLS
    core::Bytes arrived;                            // without TLS: what was read from the stream already
  };
  // `worker` does the arithmetic; null: the loop does. `done` is called once, and may destroy this object.
  // REQUIRES: settings.on().
  Opening(uv::Loop& loop, uv::Stream stream, Side side, const TlsSettings& settings, uv::Worker* worker,
          uv::Done<Opened> done);
  Opening(const Opening&) = delete;
  Opening& operator=(const Opening&) = delete;

 private:
  void on_first(core::ByteView bytes);
  void shake_hands(core::Bytes arrived);
  void end(core::Result<Opened> result);

  uv::Loop& loop_;
  tls::ContextPtr context_;
  uv::Worker* worker_;
  uv::Done<Opened> done_;
  std::vector<std::string> names_;
  std::optional<uv::Stream> stream_;  // until the handshake takes it
  std::optional<tls::Handshake> handshake_;
};

}  // namespace net::rpc

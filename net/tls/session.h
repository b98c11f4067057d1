// SPDX-License-Identifier: MPL-2.0
// The TLS state of one connection, without I/O: the peer's bytes go in, bytes for the peer come out. After
// each call, what take_output() returns must be sent, also after an error: it tells the peer why.
//
// A session may move between threads, but only one may use it at a time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "net/tls/context.h"

namespace net::tls {

inline constexpr std::size_t kRecordBytes = 16384;  // the most that one record carries: RFC 8446, 5.1

class Session {
 public:
  // `host`: the name or address by which a client calls the server. Servers leave it out.
  explicit Session(const ContextPtr& context, const std::string& host = {});
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session();

  // Asks the server for this protocol (ALPN), "h2". REQUIRES: a client, before the handshake.
  void offer(std::string_view protocol);
  // The first step of a client is without bytes. Returns whether the handshake is complete. The texts of
  // errors are those of Go, which people look for.
  core::Result<bool> shake_hands(core::ByteView arrived);
  // Whether what remains of a server's handshake needs no public keys: the client has only to confirm it.
  bool only_confirms() const;

  struct Received {
    core::Bytes bytes;
    bool finished = false;  // the peer sends nothing more
  };
  // REQUIRES for the following: the handshake is complete. The first call may also return what came with it.
  core::Result<Received> receive(core::ByteView arrived);
  // The DNS names and the common name of the peer's certificate; empty if it has shown none.
  std::vector<std::string> peer_names() const;
  // Whether the handshake took up an earlier session, so that no certificates were sent.
  bool resumed() const;
  // Each call makes at least one record.
  void send(core::ByteView bytes);
  // Says that nothing more is sent.
  void finish();

  core::Bytes take_output();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Whether a connection that begins with this byte speaks TLS.
bool begins_handshake(char first);

}  // namespace net::tls

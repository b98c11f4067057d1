// SPDX-License-Identifier: MPL-2.0
// Sends and receives envelopes over one stream: TLS if both sides have it (opening.h), preamble, without TLS
// a handshake if there is a cluster key, then frames. Private to net/rpc.
//
// Happy path: send() collects envelopes in a batch; at the end of the turn the batch becomes a frame
// (encrypted, if there is a key) and all frames leave in one write. Until the handshake is done batches wait.
// Failures: malformed input, a refused handshake and a broken stream all end in one call of on_broken; the
// link is unusable then.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "net/frame.h"
#include "net/rpc/envelope.h"
#include "net/rpc/opening.h"
#include "net/secure/credentials.h"
#include "net/secure/handshake.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace net::rpc {

class Link {
 public:
  struct Callbacks {
    std::function<core::Status(core::ByteView frame)> on_frame;  // decrypted; an error breaks the link
    std::function<void(core::Error)> on_broken;
    std::function<void()> on_drained;  // everything sent so far has been handed to the kernel
    std::function<void()> on_flushed;  // everything sent so far is being written
  };

  struct Security {
    std::shared_ptr<const secure::Credentials> credentials;  // null: no cluster key
    TlsSettings tls;
    uv::Worker* arithmetic;  // of TLS handshakes; null: the loop does it
  };

  // `owner` is the object that holds the link: it is kept alive while a callback runs, because the callback
  // may release it.
  Link(uv::Loop& loop, uv::Stream stream, Side side, Security security, std::weak_ptr<void> owner,
       Callbacks callbacks);
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  // REQUIRES: the envelope fits a frame (fits()).
  void send(const Envelope& envelope);
  static bool fits(std::size_t body_bytes);
  // Writes the collected envelopes without waiting for the end of the turn.
  void flush();
  std::size_t queued_bytes() const;
  // Whether the peer has proved to be a server or a client of the cluster; without encryption every peer may
  // be a server. Known only when the first frame arrives.
  secure::Rank peer_rank() const { return peer_rank_; }
  // The names in the peer's certificate; none without TLS. Known from the same time on.
  const std::optional<std::vector<std::string>>& peer_names() const { return peer_names_; }
  // The link broke because the peer that was dialed does not speak TLS.
  bool peer_lacks_tls() const { return peer_lacks_tls_; }
  // Closes the stream; no callback is called afterwards.
  void close();

 private:
  void on_opened(core::Result<Opening::Opened> opened, bool tls_required);
  void begin(uv::Stream stream);
  void on_sent();
  void on_bytes(core::ByteView bytes);
  core::Status on_frame(core::ByteView frame);
  core::Status on_handshake(core::ByteView message);
  void write_raw_frame(core::ByteView payload);
  void on_end(core::Status status);
  void cut();
  void break_off(core::Error error);

  std::weak_ptr<void> owner_;
  Callbacks callbacks_;
  FrameReader reader_;
  Side side_;
  std::shared_ptr<const secure::Credentials> credentials_;
  std::optional<secure::Handshake> handshake_;  // while it goes on
  std::optional<secure::Channel> channel_;      // once the handshake is done
  secure::Rank peer_rank_ = secure::Rank::server;
  std::optional<std::vector<std::string>> peer_names_;
  bool peer_lacks_tls_ = false;
  core::Bytes batch_;                // space for a frame header, then envelopes
  std::vector<core::Bytes> frames_;  // complete batches, not written yet
  std::size_t frames_bytes_ = 0;
  bool reading_ = false;
  bool closed_ = false;
  uv::Deferred flush_later_;
  std::unique_ptr<Opening> opening_;  // has the stream while it goes on
  std::optional<uv::Stream> stream_;
};

}  // namespace net::rpc

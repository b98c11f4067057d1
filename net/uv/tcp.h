// SPDX-License-Identifier: MPL-2.0
// TCP: listening and connecting. The resulting streams send small writes at once (no Nagle delay).
#pragma once

#include <functional>

#include "core/base/time.h"
#include "net/uv/address.h"
#include "net/uv/done.h"
#include "net/uv/handle.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace net::uv {

class TcpListener {
 public:
  struct State;
  using OnConnection = std::function<void(Stream)>;

  // Port 0 picks a free one. Errc::in_use, permission, or invalid (this host does not have the address).
  static core::Result<TcpListener> listen(Loop& loop, const Address& address, OnConnection on_connection);
  TcpListener(TcpListener&&) noexcept;
  TcpListener& operator=(TcpListener&&) noexcept;
  ~TcpListener();

  // With the port that was picked.
  Address local() const;

 private:
  explicit TcpListener(Owned<State> state);
  Owned<State> state_;
};

// One attempt to connect. `done` is called once, at the latest after `timeout` (Errc::timeout); destroying
// the attempt cancels it without calling `done`.
class TcpConnect {
 public:
  struct State;

  TcpConnect(Loop& loop, const Address& address, core::Duration timeout, Done<Stream> done);
  TcpConnect(TcpConnect&&) noexcept;
  TcpConnect& operator=(TcpConnect&&) noexcept;
  ~TcpConnect();

 private:
  std::unique_ptr<State> state_;
};

// Listeners reserve the last file descriptors of the process for its files: an accepted connection that gets
// one of these is closed at once. This counts those, and the ones that could not be accepted. Call it from
// the loop's thread only.
std::uint64_t turned_away();

}  // namespace net::uv

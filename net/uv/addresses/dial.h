// SPDX-License-Identifier: MPL-2.0
// Connects to the first address of a host that answers ("Happy Eyeballs", RFC 8305). The addresses are tried
// in the order that the system prefers. The next attempt starts when the one before has failed, or has had no
// answer for a moment; so an unreachable IPv6 address delays the connection only briefly.
#pragma once

#include <memory>
#include <vector>

#include "core/base/time.h"
#include "net/uv/address.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace net::uv {

class Dial {
 public:
  struct State;

  // `done` is called once: with the connection, or with the error of the name lookup or of the last address
  // that failed; at the latest after `timeout` (Errc::timeout). Destroying the dial cancels it.
  Dial(Loop& loop, const HostPort& host, core::Duration timeout, Done<Stream> done);
  // The same for known addresses.
  Dial(Loop& loop, std::vector<Address> addresses, core::Duration timeout, Done<Stream> done);
  Dial(Dial&&) noexcept;
  Dial& operator=(Dial&&) noexcept;
  ~Dial();

 private:
  std::unique_ptr<State> state_;
};

}  // namespace net::uv

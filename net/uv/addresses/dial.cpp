// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/dial.h"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "net/uv/addresses/resolver.h"
#include "net/uv/tcp.h"
#include "net/uv/timer.h"

namespace net::uv {
namespace {

// How long an address may take before the next one is tried in parallel.
constexpr core::Duration kPatience = std::chrono::milliseconds(250);

}  // namespace

struct Dial::State {
  Loop& loop;
  Done<Stream> done;
  std::vector<Address> addresses;
  std::size_t next = 0;
  std::map<std::size_t, TcpConnect> attempts;
  core::Error last;
  core::Instant until;
  std::optional<Resolve> lookup;
  Timer next_turn, limit;

  State(Loop& on, const std::string& whom, core::Duration timeout, Done<Stream> told)
      : loop(on),
        done(std::move(told)),
        until(on.now() + timeout),
        next_turn(on, [this] { try_next(); }),
        limit(on, [this, whom] {
          finish(core::Error{core::Errc::timeout, "connect to " + whom + ": timed out"});
        }) {
    limit.arm(until);
  }
  void look_up(const HostPort& host) {
    lookup.emplace(loop, host, [this](core::Result<std::vector<Address>> found) {
      if (!found.ok()) return finish(std::move(found).error());
      addresses = std::move(*found);
      try_next();
    });
  }
  void try_next() {
    if (next == addresses.size()) return;
    const auto at = next++;
    attempts.try_emplace(at, loop, addresses[at], until - loop.now(),
                         [this, at](core::Result<Stream> stream) { tried(at, std::move(stream)); });
    if (next < addresses.size()) next_turn.arm(loop.now() + kPatience);
  }
  void tried(std::size_t at, core::Result<Stream> stream) {
    const auto over = attempts.extract(at);
    if (stream.ok()) return finish(std::move(stream));
    last = std::move(stream).error();
    if (next < addresses.size()) return try_next();
    if (attempts.empty()) finish(std::move(last));
  }
  // `done` may destroy this object.
  void finish(core::Result<Stream> result) {
    attempts.clear();
    next_turn.disarm();
    limit.disarm();
    auto tell = std::exchange(done, {});
    tell(std::move(result));
  }
};

Dial::Dial(Loop& loop, const HostPort& host, core::Duration timeout, Done<Stream> done)
    : state_(new State(loop, join_host_port(host.host, host.port), timeout, std::move(done))) {
  state_->look_up(host);
}

Dial::Dial(Loop& loop, std::vector<Address> addresses, core::Duration timeout, Done<Stream> done)
    : state_(new State(loop, addresses.empty() ? "no address" : to_string(addresses.front()), timeout,
                       std::move(done))) {
  state_->addresses = std::move(addresses);
  state_->try_next();
}
Dial::Dial(Dial&&) noexcept = default;
Dial& Dial::operator=(Dial&&) noexcept = default;
Dial::~Dial() = default;

}  // namespace net::uv

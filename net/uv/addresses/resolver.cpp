// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/resolver.h"

#include <utility>

#include "net/uv/addresses/lookups.h"
#include "net/uv/native.h"

namespace net::uv {
namespace {

Lookups& lookups_of(Loop& loop) {
  auto& state = loop.state();
  if (state.lookups == nullptr) state.lookups = std::make_shared<Lookups>(state);
  return *state.lookups;
}

}  // namespace

struct Resolve::State {
  Loop& loop;
  std::uint16_t port;
  Done<std::vector<Address>> done;
  Lookups::Ticket ticket = 0;  // 0: none is running
  Deferred now;
  std::vector<Address> known;

  State(Loop& on, std::uint16_t of_all, Done<std::vector<Address>> told)
      : loop(on), port(of_all), done(std::move(told)), now(on, [this] { finish(std::move(known)); }) {}
  ~State() {
    if (ticket != 0) lookups_of(loop).drop(ticket);
  }
  // `done` may destroy this object.
  void finish(core::Result<std::vector<Address>> result) {
    auto tell = std::exchange(done, {});
    tell(std::move(result));
  }
  void on_answer(Lookups::Found found) {
    ticket = 0;
    if (found.ok())
      for (auto& address : *found) address.port = port;
    finish(std::move(found));
  }
};

Resolve::Resolve(Loop& loop, const HostPort& name, Done<std::vector<Address>> done)
    : state_(new State(loop, name.port, std::move(done))) {
  auto& state = *state_;
  if (is_ip(name.host)) {
    state.known = {{name.host, name.port}};
    state.now.schedule();
  } else {
    state.ticket =
        lookups_of(loop).ask(name.host, [&state](const Lookups::Found& found) { state.on_answer(found); });
  }
}

Resolve::Resolve(Resolve&&) noexcept = default;
Resolve& Resolve::operator=(Resolve&&) noexcept = default;
Resolve::~Resolve() = default;

core::Result<std::vector<Address>> resolve_now(const HostPort& name) {
  if (is_ip(name.host)) return std::vector<Address>{{name.host, name.port}};
  TRY(auto found, look_up(name.host));
  for (auto& address : found) address.port = name.port;
  return found;
}

}  // namespace net::uv

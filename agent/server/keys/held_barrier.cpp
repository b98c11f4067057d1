// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/held_barrier.h"

#include <utility>

#include "core/server/forwarding.h"

namespace agent::server {
namespace {

constexpr core::Duration kAskAgain = std::chrono::milliseconds(50);

}  // namespace

HeldBarrier::HeldBarrier(net::uv::Loop& loop, ServerDriver& driver)
    : loop_(loop), driver_(driver), again_(loop, [this] {
        for (auto& held : std::exchange(held_, {})) ask(std::move(held));
      }) {}

void HeldBarrier::pass(net::uv::Done<core::Unit> done) {
  ask({.until = loop_.now() + core::server::Forwarding::kHold, .done = std::move(done)});
}

void HeldBarrier::ask(Held held) {
  driver_.barrier(lifetime_.guard(
      [this, held = std::move(held)](const core::Result<core::server::Answer>& passed) mutable {
        if (passed.ok()) return held.done(core::Unit{});
        if (loop_.now() >= held.until) return held.done(passed.error());
        held_.push_back(std::move(held));
        if (!again_.armed()) again_.arm(loop_.now() + kAskAgain);
      }));
}

}  // namespace agent::server

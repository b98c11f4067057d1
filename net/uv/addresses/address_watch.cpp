// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/address_watch.h"

#include <utility>

namespace net::uv {
namespace {

using namespace std::chrono_literals;

// How often to look for a better address: as long as ours is not the one of the default route, and after
// that.
constexpr core::Duration kLookSoon = 2s, kLookAgain = 10s;

}  // namespace

AddressWatch::AddressWatch(Loop& loop, Best best, std::function<void()> on_moved)
    : loop_(loop),
      best_(std::move(best)),
      on_moved_(std::move(on_moved)),
      now_(best_().value_or(OwnAddress{})),
      timer_(loop, [this] { look(); }) {
  arm();
}

void AddressWatch::arm() { timer_.arm(loop_.now() + (now_.reach == Reach::all ? kLookAgain : kLookSoon)); }

void AddressWatch::look() {
  auto found = best_();
  const bool better = found && replaces(*found, now_);
  const bool moved = better && found->ip != now_.ip;
  if (better) now_ = std::move(*found);
  arm();
  if (moved) on_moved_();
}

}  // namespace net::uv

// SPDX-License-Identifier: MPL-2.0
// Shared by the sources of net/uv only: the loop's internal state, how the block of a handle is closed, and
// how addresses become sockaddrs.
//
// A State block has a member `handle` (a uv_*_t, or a union that starts with one) and `detached`.
#pragma once

#include <uv.h>

#include <array>
#include <functional>
#include <map>
#include <vector>

#include "core/base/limits.h"
#include "net/uv/address.h"
#include "net/uv/handle.h"
#include "net/uv/loop.h"

namespace net::uv {

template <class State>
void CloseThenDelete::operator()(State* state) const noexcept {
  if constexpr (requires { state->layer; })
    if (state->layer != nullptr) return delete state;  // there is no handle
  state->detached = true;  // libuv's callbacks check this before they call user code
  uv_close(reinterpret_cast<uv_handle_t*>(&state->handle),
           [](uv_handle_t* h) { delete static_cast<State*>(h->data); });
}

struct IdleState {
  uv_idle_t handle{};
  bool detached = false;
  Loop::State* loop = nullptr;
};

class Lookups;

struct Loop::State {
  struct Entry {
    std::move_only_function<void()> fn;
    const Deferred* owner;
  };

  uv_loop_t loop{};
  bool in_timer = false;             // a timer's callback is running
  Owned<IdleState> idle;             // keeps the loop from blocking while functions are deferred
  std::vector<Entry> waiting;        // runs next turn
  std::vector<Entry> running;        // runs now; entries are cleared when their owner is destroyed
  std::shared_ptr<Lookups> lookups;  // made on first use; shared because Lookups is incomplete here
  std::map<const void*, std::shared_ptr<void>> unreaped;  // children whose Process is destroyed
  // All streams and sockets read into this one buffer: each callback consumes the data before libuv reads
  // again, so idle connections need no buffer.
  std::array<char, 64 * core::limits::kKiB> read_buffer;
  std::uint64_t turn_began = 0;  // for TurnWatch, which resets it

  void run_deferred();
  void note_event() {
    if (turn_began == 0) turn_began = uv_hrtime();
  }
};

// The loop a handle belongs to.
inline Loop::State& loop_of(const uv_handle_t* handle) {
  return *static_cast<Loop::State*>(handle->loop->data);
}
inline void lend_read_buffer(uv_handle_t* handle, uv_buf_t* out) noexcept {
  auto& loop = loop_of(handle);
  loop.note_event();
  *out = uv_buf_init(loop.read_buffer.data(), static_cast<unsigned>(loop.read_buffer.size()));
}

core::Result<sockaddr_storage> to_sockaddr(const Address& address);
Address from_sockaddr(const sockaddr* address);

}  // namespace net::uv

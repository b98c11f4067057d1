// SPDX-License-Identifier: MPL-2.0
#include "net/uv/turn_watch.h"

#include <utility>

#include "net/uv/native.h"

namespace net::uv {

// libuv calls this after the callbacks for I/O, which may have begun the turn already.
struct TurnWatch::Begin {
  uv_check_t handle{};
  bool detached = false;
};

struct TurnWatch::End {
  uv_prepare_t handle{};
  bool detached = false;
  std::function<void(core::Duration)> on_turn;

  void fire() {
    const auto began = std::exchange(loop_of(reinterpret_cast<uv_handle_t*>(&handle)).turn_began, 0);
    if (began != 0) on_turn(core::Duration(static_cast<std::int64_t>(uv_hrtime() - began)));
  }
};

TurnWatch::TurnWatch(Loop& loop, std::function<void(core::Duration)> on_turn)
    : begin_(new Begin), end_(new End) {
  end_->on_turn = std::move(on_turn);
  loop.state().turn_began = 0;
  ASSERT(uv_check_init(&loop.state().loop, &begin_->handle) == 0);
  ASSERT(uv_prepare_init(&loop.state().loop, &end_->handle) == 0);
  begin_->handle.data = begin_.get();
  end_->handle.data = end_.get();
  uv_check_start(&begin_->handle,
                 [](uv_check_t* h) { loop_of(reinterpret_cast<uv_handle_t*>(h)).note_event(); });
  uv_prepare_start(&end_->handle, [](uv_prepare_t* h) { static_cast<End*>(h->data)->fire(); });
  uv_unref(reinterpret_cast<uv_handle_t*>(&begin_->handle));
  uv_unref(reinterpret_cast<uv_handle_t*>(&end_->handle));
}

TurnWatch::~TurnWatch() = default;

}  // namespace net::uv

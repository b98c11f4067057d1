// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/typing.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace cli {
namespace {

constexpr std::size_t kPieceBytes = 32 * 1024;

// Waits for input; returns an empty piece at end of file, or when the other end of `stopped` is closed.
core::Result<core::Bytes> next_piece(int stopped) {
  for (;;) {
    pollfd ready[] = {{STDIN_FILENO, POLLIN, 0}, {stopped, 0, 0}};
    if (::poll(ready, 2, -1) < 0 && errno != EINTR) return core::Bytes();
    if (ready[1].revents != 0) return core::Bytes();
    if (ready[0].revents == 0) continue;
    core::Bytes piece(kPieceBytes, '\0');
    const auto n = ::read(STDIN_FILENO, piece.data(), piece.size());
    if (n < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    piece.resize(n < 0 ? 0 : static_cast<std::size_t>(n));
    return piece;
  }
}

}  // namespace

Typing::Typing(net::uv::Loop& loop, std::function<bool(core::Bytes)> take)
    : take_(std::move(take)), stop_(-1), stopped_(-1), worker_(loop, {.name = "stdin"}) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) == 0)
    stopped_ = net::uv::Descriptor(ends[0]), stop_ = net::uv::Descriptor(ends[1]);
  read();
}

Typing::~Typing() { stop_ = net::uv::Descriptor(-1); }

void Typing::resume() {
  if (!reading_ && !over_) read();
}

void Typing::read() {
  reading_ = true;
  (void)worker_.submit([stopped = stopped_.number()] { return next_piece(stopped); },
                       [this](core::Result<core::Bytes> piece) {
                         reading_ = false;
                         over_ = piece->empty();
                         if (take_(std::move(*piece)) && !over_) read();
                       });
}

}  // namespace cli

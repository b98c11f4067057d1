// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/power_button.h"

#include <utility>

namespace agent::client {
namespace {

// For a machine that did not shut down in time: time between the task's kill signal and SIGKILL.
constexpr core::Duration kAfterButton = std::chrono::seconds(1);

}  // namespace

PowerButton::PowerButton(net::uv::Loop& loop, paths::Place monitor, std::unique_ptr<RunningTask> machine)
    : loop_(loop),
      monitor_(std::move(monitor)),
      machine_(std::move(machine)),
      timeout_(loop, [this] { machine_->kill(signal_, kAfterButton); }) {}

void PowerButton::kill(int signal, core::Duration grace) {
  signal_ = signal;
  auto socket = paths::find(monitor_);
  if (!socket.ok()) return machine_->kill(signal, grace);
  open_ = std::move(*socket);
  connect_.emplace(loop_, paths::through(open_.number()),
                   [this, signal, grace](core::Result<net::uv::Stream> stream) {
                     if (!stream.ok()) return machine_->kill(signal, grace);
                     stream_.emplace(std::move(*stream));
                     stream_->read([](core::ByteView) {}, [](const core::Status&) {});
                     stream_->write("system_powerdown\n");
                     timeout_.arm(loop_.now() + grace);
                   });
}

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/session_run.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"

namespace agent::client {
namespace {

constexpr std::int64_t kCannotRun = 127;  // the exit code that shells use

}  // namespace

SessionRun::SessionRun(net::uv::Loop& loop, std::function<void(CommandEnd)> done)
    : done_(std::move(done)), limit_(loop, [this] {
        session_.reset();  // ends the command
        end({.exit_code = 0, .timed_out = true, .output = std::move(output_)});
      }) {}

core::Result<std::unique_ptr<CommandRun>> SessionRun::start(net::uv::Loop& loop, const InsideCommand& command,
                                                            std::function<void(CommandEnd)> done,
                                                            const Open& open) {
  std::unique_ptr<SessionRun> run(new SessionRun(loop, std::move(done)));
  auto* const self = run.get();
  TRY(self->session_,
      open({.output =
                [self](bool, core::ByteView bytes) {
                  self->output_.append(bytes.substr(
                      0, core::limits::kCheckOutputBytesMax -
                             std::min(core::limits::kCheckOutputBytesMax, self->output_.size())));
                },
            .ended =
                [self](const core::Result<std::int64_t>& code) {
                  if (!code.ok())
                    return self->end(
                        {.exit_code = kCannotRun, .timed_out = false, .output = code.error().detail});
                  self->end({.exit_code = *code, .timed_out = false, .output = std::move(self->output_)});
                },
            .input_taken = {}}));
  self->session_->end_input();
  self->limit_.arm(loop.now() + command.timeout);
  return std::unique_ptr<CommandRun>(std::move(run));
}

// Must be the last call of its caller: `done_` may destroy this object.
void SessionRun::end(CommandEnd end) {
  limit_.disarm();
  const auto tell = std::exchange(done_, nullptr);
  if (tell) tell(std::move(end));
}

}  // namespace agent::client

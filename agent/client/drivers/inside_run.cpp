// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/inside_run.h"

#include <algorithm>
#include <csignal>
#include <optional>
#include <utility>

#include "agent/client/executor/inside.h"
#include "core/base/limits.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client {
namespace {

net::uv::ProcessOptions options_of(const TaskProcess& task, const InsideCommand& command, int output) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(command.timeout).count();
  auto out = inside_options(task, std::to_string(seconds), command.words, command.env);
  out.stdio = {-1, output, output};
  return out;
}

}  // namespace

struct InsideRun::State {
  std::function<void(CommandEnd)> done;
  std::string output;
  std::optional<net::uv::ProcessExit> exit;
  bool silent = false;  // the output has ended
  std::optional<net::uv::Stream> stream;
  std::optional<net::uv::Process> process;

  // The process may end before its last output was read, so this waits for both.
  void finish() {
    if (!exit || !silent || !done) return;
    const auto code = exit->signal != 0 ? 128 + exit->signal : exit->status;
    std::exchange(done,
                  nullptr)({.exit_code = code, .timed_out = code == kTimedOut, .output = std::move(output)});
  }
};

core::Result<std::unique_ptr<CommandRun>> InsideRun::start(net::uv::Loop& loop, const TaskProcess& task,
                                                           const InsideCommand& command,
                                                           std::function<void(CommandEnd)> done) {
  TRY(auto pipe, net::uv::pipe_from_child(loop));
  auto state = std::make_shared<State>();
  TRY(auto process, net::uv::Process::spawn(loop, options_of(task, command, pipe.theirs.number()),
                                            [state](net::uv::ProcessExit exit) {
                                              state->exit = exit;
                                              state->process.reset();
                                              state->finish();
                                            }));
  state->done = std::move(done);
  state->process.emplace(std::move(process));
  state->stream.emplace(std::move(pipe.ours));
  auto* const self = state.get();
  state->stream->read(
      [self](core::ByteView bytes) {
        self->output.append(
            bytes.substr(0, core::limits::kCheckOutputBytesMax -
                                std::min(core::limits::kCheckOutputBytesMax, self->output.size())));
      },
      [self](const core::Status&) {
        self->silent = true;
        self->finish();
      });
  return std::unique_ptr<CommandRun>(new InsideRun(std::move(state)));
}

InsideRun::~InsideRun() {
  state_->done = nullptr;
  state_->stream.reset();
  if (state_->process) (void)state_->process->kill(SIGKILL);
}

}  // namespace agent::client

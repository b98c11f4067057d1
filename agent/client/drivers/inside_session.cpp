// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/inside_session.h"

#include <optional>
#include <utility>

#include "agent/client/executor/attended.h"
#include "agent/client/executor/inside.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"
#include "net/uv/timer.h"

namespace agent::client {
namespace {

constexpr std::size_t kInputUnreadMax = 256 * core::limits::kKiB;
constexpr std::size_t kComplaintBytes = 120;
constexpr core::Duration kLateOutput =
    std::chrono::seconds(1);  // after the command's end, for remaining processes that keep its streams open

net::uv::ProcessOptions session_options(const TaskProcess& task, const InsideCommand& command, bool terminal,
                                        bool detached) {
  auto env = command.env;
  if (terminal) env.try_emplace("TERM", "xterm");
  return inside_options(task, detached ? kDetached : terminal ? kTerminal : kPipes, command.words, env);
}

}  // namespace

struct InsideSession::State {
  explicit State(net::uv::Loop& on) : loop(on), late(on, [this] { finish(); }) {}

  net::uv::Loop& loop;
  SessionOutlets outlets;
  std::optional<net::uv::ProcessExit> exit;
  int speaking = 0;  // how many of stdout and stderr are still open
  bool paused = false;
  std::string complaint;  // of the runtime, if a detached command does not start
  net::uv::Timer late;
  std::optional<net::uv::Stream> input, output, errors, talk;
  std::optional<net::uv::Process> process;

  void listen(std::optional<net::uv::Stream>& stream, bool is_stderr) {
    ++speaking;
    stream->read(
        [this, is_stderr](core::ByteView bytes) {
          if (exit) late.arm(loop.now() + kLateOutput);
          if (!outlets.output) complaint += bytes;
          if (const auto tell = outlets.output) tell(is_stderr, bytes);
        },
        [this](const core::Status&) {
          --speaking;
          end();
        });
  }
  void end() {
    if (!exit) return;
    if (speaking == 0) return finish();
    if (!paused) late.arm(loop.now() + kLateOutput);
  }
  // Must be the last call of its caller: `ended` may destroy the session.
  void finish() {
    late.disarm();
    const auto code = exit->signal != 0 ? 128 + exit->signal : exit->status;
    const auto told = std::exchange(outlets, {});
    if (!told.ended) return;
    if (told.output || code == 0) return told.ended(code);
    // A WebSocket's close frame has little room, and the cause comes last.
    const auto text = core::ascii::trim(complaint);
    told.ended(core::Error{core::Errc::rejected,
                           std::string(text.substr(text.size() - std::min(text.size(), kComplaintBytes)))});
  }
  void let_go() {
    outlets = {};
    late.disarm();
    input.reset(), output.reset(), errors.reset(), talk.reset();
    process
        .reset();  // its callback holds this state; the loop reaps the child, or lets go of both at its end
  }
};

core::Result<std::unique_ptr<CommandSession>> InsideSession::start(net::uv::Loop& loop,
                                                                   const TaskProcess& task,
                                                                   const InsideCommand& command,
                                                                   bool terminal, SessionOutlets outlets) {
  TRY(auto input, net::uv::pipe_to_child(loop));
  TRY(auto output, net::uv::pipe_from_child(loop));
  TRY(auto errors, net::uv::pipe_from_child(loop));
  TRY(auto talk, net::uv::pipe_to_child(loop));
  auto options = session_options(task, command, terminal, !outlets.output);
  options.stdio = {input.theirs.number(), output.theirs.number(),
                   terminal ? output.theirs.number() : errors.theirs.number(), talk.theirs.number()};
  auto state = std::make_shared<State>(loop);
  TRY(auto process, net::uv::Process::spawn(loop, options, [state](net::uv::ProcessExit exit) {
        state->exit = exit;
        state->process.reset();
        if (state->outlets.ended) state->end();
      }));
  state->process.emplace(std::move(process));
  state->outlets = std::move(outlets);
  state->input.emplace(std::move(input.ours));
  state->output.emplace(std::move(output.ours));
  state->talk.emplace(std::move(talk.ours));
  auto* const self = state.get();
  self->input->on_drained([self] {
    if (const auto tell = self->outlets.input_taken) tell();
  });
  self->listen(self->output, false);
  if (!terminal) {
    self->errors.emplace(std::move(errors.ours));
    self->listen(self->errors, true);
  }
  return std::unique_ptr<CommandSession>(new InsideSession(std::move(state)));
}

// Closes the pipes to the process, which then ends the command.
InsideSession::~InsideSession() { state_->let_go(); }

// If the command has closed its input, it continues and further input is dropped.
bool InsideSession::input(core::Bytes bytes) {
  if (!state_->input) return true;
  state_->input->write(std::move(bytes), [state = state_.get()](const core::Status& written) {
    if (written.ok()) return;
    state->input.reset();
    if (const auto tell = state->outlets.input_taken) tell();
  });
  return state_->input->queued_bytes() < kInputUnreadMax;
}

// Takes effect after the pending input.
void InsideSession::end_input() {
  if (state_->input)
    state_->input->shutdown([state = state_.get()](const core::Status&) { state->input.reset(); });
}

void InsideSession::resize(std::uint16_t rows, std::uint16_t columns) {
  const TerminalSize size{rows, columns};
  if (state_->talk) state_->talk->write(core::Bytes(reinterpret_cast<const char*>(&size), sizeof size));
}

void InsideSession::pause() {
  state_->paused = true;
  state_->late.disarm();
  if (state_->output) state_->output->pause();
  if (state_->errors) state_->errors->pause();
}

void InsideSession::resume() {
  state_->paused = false;
  if (state_->output) state_->output->resume();
  if (state_->errors) state_->errors->resume();
  state_->end();
}

}  // namespace agent::client

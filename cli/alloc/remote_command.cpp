// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/remote_command.h"

#include <signal.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <utility>

#include "cli/alloc/escape.h"
#include "cli/alloc/typing.h"
#include "core/client/exec_frames.h"
#include "net/http/websocket/websocket.h"
#include "net/uv/signal.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;
using core::client::ExecInput;

constexpr core::Duration kSignOfLife = std::chrono::seconds(10);

// Puts the terminal in raw mode during its lifetime, so that every key is sent to the remote command.
class RawTerminal {
 public:
  RawTerminal() {
    if (::tcgetattr(STDIN_FILENO, &before_) != 0) return;
    auto raw = before_;
    ::cfmakeraw(&raw);
    changed_ = ::tcsetattr(STDIN_FILENO, TCSADRAIN, &raw) == 0;
  }
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;
  ~RawTerminal() {
    if (changed_) ::tcsetattr(STDIN_FILENO, TCSADRAIN, &before_);
  }

 private:
  termios before_{};
  bool changed_ = false;
};

std::optional<ExecInput::Size> size_of_terminal() {
  winsize size{};
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO})
    if (::ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_row > 0)
      return ExecInput::Size{size.ws_row, size.ws_col};
  return std::nullopt;
}

class Conversation {
 public:
  Conversation(const RemoteCommand& command, Ui& ui)
      : command_(command),
        ui_(ui),
        escape_(command.terminal ? command.escape : '\0'),
        heartbeat_(loop_, [this] { beat(); }) {}

  core::Result<int> hold(const net::uv::HostPort& server, net::http::Outgoing request) {
    auto asked = request;
    net::http::Switching switching(
        loop_, server, std::move(request), {}, [this, &asked](core::Result<net::http::Switched> switched) {
          if (!switched.ok() && switched.error().code == Errc::timeout)
            return end(Error{Errc::unavailable, switched.error().detail});
          if (!switched.ok()) return end(std::move(switched).error());
          if (auto sound = net::http::check_websocket(asked, switched->head); !sound.ok())
            return end(std::move(sound).error());
          begin(std::move(*switched));
        });
    loop_.run();
    typing_.reset(), resized_.reset(), socket_.reset();
    heartbeat_.disarm();
    return std::move(outcome_);
  }

 private:
  void begin(net::http::Switched switched) {
    socket_.emplace(
        loop_, std::move(switched.stream), std::move(switched.leftover), net::http::WebSocket::Side::client,
        net::http::WebSocket::Callbacks{.on_message = [this](core::ByteView message) { on_message(message); },
                                        .on_end = [this](const net::http::WebSocketEnd& how) { on_end(how); },
                                        .on_drained =
                                            [this] {
                                              if (typing_) typing_->resume();
                                            }});
    if (command_.terminal) {
      raw_.emplace();
      say_size();
      resized_.emplace(loop_, SIGWINCH, [this] { say_size(); });
    }
    if (command_.input)
      typing_.emplace(loop_, [this](core::Bytes typed) { return on_typed(std::move(typed)); });
    else
      say({.data = {}, .end = true, .size = {}});
    beat();
  }

  bool say(const ExecInput& input) { return socket_->send(core::client::to_frame(input)); }
  void say_size() {
    if (const auto size = size_of_terminal()) say({.data = {}, .end = false, .size = size});
  }
  void beat() {
    socket_->send(core::client::kExecHeartbeat);
    heartbeat_.arm(loop_.now() + kSignOfLife);
  }

  bool on_typed(core::Bytes typed) {
    if (typed.empty()) return say({.data = {}, .end = true, .size = {}});
    auto carried = escape_.take(typed);
    const bool room = carried.empty() || say({.data = std::move(carried), .end = false, .size = {}});
    if (escape_.left()) end(0);
    return room && !escape_.left();
  }

  void on_message(core::ByteView message) {
    const auto output = core::client::parse_exec_output(message);
    if (!output.ok()) return end(output.error());
    if (output->exit_code) code_ = static_cast<int>(*output->exit_code);
    if (output->data.empty()) return;
    if (!(output->is_stderr ? ui_.raw_err(output->data) : ui_.raw(output->data)))
      end(0);  // the output is closed
  }

  void on_end(const net::http::WebSocketEnd& how) {
    if (code_) return end(*code_);
    end(Error{Errc::rejected, how.reason.empty()
                                  ? "the connection to the agent closed before the command finished"
                                  : how.reason});
  }

  void end(core::Result<int> outcome) {
    if (std::exchange(over_, true)) return;
    outcome_ = std::move(outcome);
    loop_.stop();
  }

  const RemoteCommand& command_;
  Ui& ui_;
  Escape escape_;
  core::Result<int> outcome_ = Error{Errc::unavailable, "the agent did not answer"};
  std::optional<int> code_;
  bool over_ = false;
  std::optional<RawTerminal> raw_;
  net::uv::Loop loop_;
  net::uv::Timer heartbeat_;
  std::optional<net::http::WebSocket> socket_;
  std::optional<net::uv::Signal> resized_;
  std::optional<Typing> typing_;
};

}  // namespace

core::Result<int> run_remotely(const Api& api, const RemoteCommand& command, Ui& ui) {
  TRY(const auto url, api.url());
  auto request = net::http::websocket_request(url.base_path + api.target(command.path, command.parameters),
                                              api.headers());
  request.tls = api.tls();
  return Conversation(command, ui).hold(url.server, std::move(request));
}

}  // namespace cli

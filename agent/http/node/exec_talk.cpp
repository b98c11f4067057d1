// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/exec_talk.h"

#include <utility>

#include "agent/http/api.h"

namespace agent::http {
namespace {

constexpr core::Duration kExecHeartbeatEvery = std::chrono::seconds(10);

}  // namespace

net::http::WebSocketEnd end_of(int status, std::string text) {
  return {.code = status / 100 == 4 ? net::http::WebSocketEnd::kRefused : net::http::WebSocketEnd::kFailed,
          .reason = std::move(text)};
}

void ExecTalk::begin(const Api& api, client::LocalNode& node, Options options, net::uv::Stream stream,
                     core::Bytes leftover) {
  std::shared_ptr<ExecTalk> talk(
      new ExecTalk(api, node, std::move(options), std::move(stream), std::move(leftover)));
  auto* const self = talk.get();
  api.streams.keep(std::move(talk));
  self->open();
}

ExecTalk::ExecTalk(const Api& api, client::LocalNode& node, Options options, net::uv::Stream stream,
                   core::Bytes leftover)
    : api_(api),
      streams_(api.streams),
      node_(node),
      options_(std::move(options)),
      heartbeat_(streams_.loop, [this] { beat(); }),
      socket_(streams_.loop, std::move(stream), std::move(leftover), net::http::WebSocket::Side::server,
              {.on_message = [this](core::ByteView message) { on_message(message); },
               .on_end =
                   [this](const net::http::WebSocketEnd&) {
                     session_.reset();  // ends the command, since its client is gone
                     heartbeat_.disarm();
                     token_.reset();
                     streams_.drop(this);
                   },
               .on_drained =
                   [this] {
                     if (session_) session_->resume();
                   }}) {
  heartbeat_.arm(streams_.loop.now() + kExecHeartbeatEvery);
}

void ExecTalk::on_message(core::ByteView message) {
  auto input = core::client::parse_exec_input(message);
  if (!input.ok()) return socket_.close(end_of(400, "malformed frame: " + input.error().detail));
  if (!session_) return;
  if (input->size) session_->resize(input->size->rows, input->size->columns);
  if (!input->data.empty() && !session_->input(std::move(input->data))) socket_.pause();
  if (input->end) session_->end_input();
}

void ExecTalk::deny() {
  session_.reset();
  socket_.close(end_of(
      403, "Permission denied: the token has expired, was deleted or has lost the right to this session"));
}

void ExecTalk::open() {
  client::SessionOutlets outlets{.output =
                                     [this](bool is_stderr, core::ByteView bytes) {
                                       say({.is_stderr = is_stderr,
                                            .data = core::Bytes(bytes),
                                            .end = bytes.empty() && options_.command.port});
                                     },
                                 .ended = [this](const core::Result<std::int64_t>& code) { on_end(code); },
                                 .input_taken = [this] { socket_.resume(); }};
  if (options_.detached) outlets.output = nullptr;
  auto session = node_.open_inside(options_.command, std::move(outlets));
  if (!session.ok()) return socket_.close(end_of(status_of(session.error().code), session.error().detail));
  session_ = std::move(*session);
  token_ = TokenWatch::start(api_, options_.asker, options_.entitled, [this] { deny(); });
}

void ExecTalk::say(const core::client::ExecOutput& output) {
  if (!socket_.send(core::client::to_frame(output)) && session_) session_->pause();
}

void ExecTalk::on_end(const core::Result<std::int64_t>& code) {
  token_.reset();
  streams_.loop.defer([over = std::move(session_)] {});  // deferred, since the session is calling us
  if (!code.ok()) return socket_.close(end_of(500, code.error().detail));
  if (!options_.command.port) {
    if (!options_.command.terminal) say({.is_stderr = true, .data = {}, .end = true, .exit_code = {}});
    say({.is_stderr = false, .data = {}, .end = true, .exit_code = {}});
  }
  say({.is_stderr = false, .data = {}, .end = false, .exit_code = *code});
  socket_.close({});
}

void ExecTalk::beat() {
  socket_.send(core::client::kExecHeartbeat);
  heartbeat_.arm(streams_.loop.now() + kExecHeartbeatEvery);
}

}  // namespace agent::http

// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/opening.h"

#include <utility>

namespace net::rpc {
namespace {

// This timeout is only a backstop: servers and pools have their own, shorter limits for the whole
// introduction.
constexpr core::Duration kOpeningMost = std::chrono::minutes(5);
// A full handshake waits twice, and a dialing agent allows five seconds for it and for its first request.
constexpr core::Duration kHandshakeBacklogMax = std::chrono::seconds(1);

}  // namespace

Opening::Opening(uv::Loop& loop, uv::Stream stream, Side side, const TlsSettings& settings,
                 uv::Worker* worker, uv::Done<Opened> done)
    : loop_(loop),
      context_(side == Side::dialed ? settings.dialing : settings.accepting),
      worker_(worker),
      done_(std::move(done)),
      stream_(std::move(stream)) {
  ASSERT(context_ != nullptr);
  if (side == Side::dialed) {
    shake_hands({});
    return;
  }
  stream_->read(
      [this](core::ByteView bytes) { on_first(bytes); },
      [this](const core::Status& how) {
        end(how.ok() ? core::Error{core::Errc::unavailable, "peer closed the connection"} : how.error());
      });
}

void Opening::on_first(core::ByteView bytes) {
  if (tls::begins_handshake(bytes.front())) return shake_hands(core::Bytes(bytes));
  end(Opened{.stream = std::move(*stream_), .names = std::nullopt, .arrived = core::Bytes(bytes)});
}

void Opening::shake_hands(core::Bytes arrived) {
  tls::Handshake::Options options{.timeout = kOpeningMost, .worker = worker_};
  options.backlog_max = kHandshakeBacklogMax;
  options.arrived = std::move(arrived);
  options.on_complete = [this](const tls::Session& session) { names_ = session.peer_names(); };
  handshake_.emplace(
      loop_, *std::exchange(stream_, std::nullopt), std::make_unique<tls::Session>(context_),
      std::move(options), [this](core::Result<uv::Stream> stream) {
        if (stream.ok()) return end(Opened{.stream = std::move(*stream), .names = names_, .arrived = {}});
        if (stream.error().code != core::Errc::unsupported) return end(stream.error());
        end(core::Error{core::Errc::unsupported, "peer does not speak TLS, which tls.rpc requires here"});
      });
}

void Opening::end(core::Result<Opened> result) { std::exchange(done_, nullptr)(std::move(result)); }

}  // namespace net::rpc

// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/mail_transfer.h"

namespace agent::server {

MailTransfer::MailTransfer(net::uv::Loop& loop, const core::HostPort& server, net::tls::ContextPtr tls,
                           Session::Order order, Done done)
    : loop_(loop),
      host_(server.host),
      tls_(std::move(tls)),
      done_(std::move(done)),
      session_(
          loop, [this](Session::Output& out) { carry_out(out); }, std::move(order)),
      dial_(loop, server, core::limits::kWebhookTimeMax, [this](core::Result<net::uv::Stream> made) {
        if (!made.ok()) return session_.tell(Session::Broken{std::move(made).error()});
        const auto own = made->local().ip;
        use(std::move(*made), Session::Connected{own});
      }) {}

// The session hears of the stream first: a TLS stream may have bytes that came with its handshake.
void MailTransfer::use(net::uv::Stream stream, Session::Input news) {
  stream_.emplace(std::move(stream));
  session_.tell(std::move(news));
  stream_->read([this](core::ByteView bytes) { session_.tell(Session::Received{std::string(bytes)}); },
                [this](const core::Status& how) {
                  session_.tell(Session::Broken{
                      how.ok() ? core::Error{core::Errc::unavailable, "the server closed the connection"}
                               : how.error()});
                });
}

// The stream is handed over and destroyed outside its own callbacks.
void MailTransfer::carry_out(Session::Output& out) {
  if (!out.send.empty()) stream_->write(std::move(out.send));
  if (out.start_tls) loop_.defer(lifetime_.guard([this] { start_tls(); }));
  if (out.outcome)
    loop_.defer(lifetime_.guard([done = done_, outcome = std::move(*out.outcome)] { done(outcome); }));
}

void MailTransfer::start_tls() {
  handshake_.emplace(loop_, *std::exchange(stream_, std::nullopt),
                     std::make_unique<net::tls::Session>(tls_, host_), net::tls::Handshake::Options{},
                     [this](core::Result<net::uv::Stream> made) {
                       made.ok() ? use(std::move(*made), Session::Secured{})
                                 : session_.tell(Session::Broken{std::move(made).error()});
                     });
}

}  // namespace agent::server

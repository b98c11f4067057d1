// SPDX-License-Identifier: MPL-2.0
// The connection of one e-mail. core/features/alerts/smtp_session.h decides what is sent.
#pragma once

#include "agent/features/alerts/config/alerts.h"
#include "core/features/alerts/smtp_session.h"
#include "net/tls/handshake.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/step_driver.h"

namespace agent::server {

class MailTransfer {
 public:
  using Session = core::server::alert::SmtpSession;
  using Done = std::function<void(core::server::alert::Posted)>;

  // `done` is called once, in a later turn of the loop, and may destroy this object.
  MailTransfer(net::uv::Loop& loop, const core::HostPort& server, net::tls::ContextPtr tls,
               Session::Order order, Done done);

 private:
  void use(net::uv::Stream stream, Session::Input news);
  void carry_out(Session::Output& out);
  void start_tls();

  net::uv::Loop& loop_;
  std::string host_;
  net::tls::ContextPtr tls_;
  Done done_;
  net::uv::StepDriver<Session> session_;
  std::optional<net::uv::Stream> stream_;  // unset while the handshake has it
  std::optional<net::tls::Handshake> handshake_;
  net::uv::Dial dial_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server

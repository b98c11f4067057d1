// SPDX-License-Identifier: MPL-2.0
// Sends messages and heartbeats to the destinations of receivers.
#pragma once

#include <list>

#include "agent/features/alerts/server/mail_transfer.h"

namespace agent::server {

// A `done` may be called before its function returns, and is never called after this object is destroyed. The
// ticket in its argument is not set.
class Deliveries {
 public:
  using Done = MailTransfer::Done;
  using Destination = core::health::Destination;
  explicit Deliveries(net::uv::Loop& loop) : loop_(loop), client_(loop) {}

  void post(const Destination& to, core::server::alert::Post post, const Done& done);
  void ping(const Destination& to, const Done& done);
  // CA files are read again.
  void reload() { tls_.clear(); }

 private:
  core::Status call_webhook(const Destination& to, core::health::Post post, const Done& done);
  core::Status call_heartbeat(const Destination& to, const Done& done);
  core::Status send_mail(const Destination& to, const core::server::alert::Post& post, const Done& done);
  core::Status send(const net::http::Url& url, net::http::Outgoing request, const Done& done);
  core::Result<net::tls::ContextPtr> trust(const Destination& to, bool also_system);

  net::uv::Loop& loop_;
  std::map<std::tuple<std::string, std::string, bool>, net::tls::ContextPtr>
      tls_;  // by the arguments of trust()
  net::http::Client client_;
  std::list<std::optional<MailTransfer>> mails_;
};

}  // namespace agent::server

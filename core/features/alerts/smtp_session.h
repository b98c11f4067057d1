// SPDX-License-Identifier: MPL-2.0
// Hands one e-mail to a mail server (RFC 5321), with STARTTLS (RFC 3207) or TLS from the first byte (RFC
// 8314), and AUTH PLAIN or LOGIN (RFC 4954). Before TLS it sends nothing but EHLO and STARTTLS.
//
//   greeting ─ EHLO ─ STARTTLS ─ (TLS) ─ EHLO ─ AUTH ─ MAIL ─ RCPT ... ─ DATA ─ the text ─ QUIT
#pragma once

#include <deque>
#include <variant>

#include "core/features/alerts/alert_io.h"

namespace core::server::alert {

class SmtpSession {
 public:
  struct Order {
    std::string host;  // for errors
    bool implicit_tls = false;
    std::string username, password;  // empty: no login
    std::string from;
    std::vector<std::string> to;
    std::string mail;  // of mail_of()
  };
  struct Now {
    Instant at;
    WallTime wall;
  };

  struct Wake {};
  struct Connected {
    std::string own_ip;
  };
  struct Secured {};  // the server's certificate is verified, and all further bytes are encrypted
  struct Received {
    std::string bytes;
  };
  struct Broken {
    Error error;
  };
  using Input = std::variant<Wake, Connected, Secured, Received, Broken>;
  struct Output {
    std::string send;
    bool start_tls = false;
    // Set once, at the end. Its status is that of a webhook that the courier should treat alike.
    std::optional<Posted> outcome;
  };

  explicit SmtpSession(Order order) : order_(std::move(order)) {}
  Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return deadline_; }

 private:
  // What the session waits for.
  enum class Stage {
    connection,
    greeting,
    hello,
    starttls,
    tls,
    login,
    sender,
    recipient,
    data,
    text,
    ended
  };
  struct Reply {
    int code = 0;
    std::vector<std::string> lines = {};  // without their codes
  };

  void on_bytes(std::string_view bytes);
  void on_reply(const Reply& reply);
  void on_hello(const Reply& reply);
  void on_login(const Reply& reply);
  void on_recipient(const Reply& reply);
  void on_text(const Reply& reply);
  void send(const std::string& line, Stage next);
  void send_sender();
  Posted refusal(const std::string& what, const Reply& reply) const;
  void fail(const std::string& why) { end({.error = order_.host + why}); }
  void end(Posted outcome);

  Order order_;
  Stage stage_ = Stage::connection;
  bool secure_ = false;
  std::string hello_;
  std::string unread_;
  Reply reply_;  // as far as it has arrived
  std::size_t reply_bytes_ = 0;
  std::deque<std::string> login_answers_;
  std::size_t recipient_ = 0;
  std::vector<std::string> accepted_;
  std::optional<Posted> deferred_, refused_;  // the first recipient with a 4xx, and with a 5xx
  std::optional<Instant> deadline_;
  Output out_;
};

}  // namespace core::server::alert

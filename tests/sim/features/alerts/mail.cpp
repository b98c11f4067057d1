// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/alerts/mail.h"

#include "core/base/rng.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/features/alerts/smtp_session.h"

namespace sim {
namespace {

using core::server::alert::SmtpSession;

class MailHistory {
 public:
  explicit MailHistory(core::Rng rng) : rng_(rng) {}

  std::string run() {
    feed(SmtpSession::Connected{"192.0.2.1"});
    reply("220 ready");
    while (!outcome_ && broken_.empty()) {
      if (std::exchange(handshake_, false)) {
        secure_ = true;
        feed(SmtpSession::Secured{});
      } else if (!unsent_.empty()) {
        const auto piece = unsent_.substr(0, 1 + rng_.below(unsent_.size()));
        unsent_.erase(0, piece.size());
        feed(SmtpSession::Received{piece});
      } else {
        if (!session_.next_deadline()) return "the session waits for ever";
        now_ = *session_.next_deadline();
        feed(SmtpSession::Wake{});
      }
    }
    if (!broken_.empty()) return broken_;
    if (outcome_->reached != delivered_) return "the session is wrong about who has got the message";
    if (delivered_ != order_.to && outcome_->error.empty())
      return "a recipient was left out without an error";
    if (!faulty_ && !is_accepted(*outcome_)) return "a sound server gets no message: " + outcome_->error;
    return "";
  }

 private:
  bool fault() {
    const bool strikes = rng_.chance(40);
    faulty_ = faulty_ || strikes;
    return strikes;
  }

  // Returns false if the server says something else, or nothing.
  bool reply(const std::string& lines) {
    const bool fails = fault();
    unsent_ += !fails             ? lines + "\r\n"
               : rng_.chance(200) ? ""
               : rng_.chance(500) ? "451 later\r\n"
                                  : "550 no\r\n";
    return !fails;
  }

  void feed(const SmtpSession::Input& input) {
    auto out = session_.step(input, {now_, {}});
    handshake_ = out.start_tls;
    outcome_ = std::move(out.outcome);
    if (out.send.empty()) return;
    for (const auto line :
         core::ascii::split(std::string_view(out.send).substr(0, out.send.size() - 1), '\n'))
      on_line(std::string(line.substr(0, line.size() - 1)));
  }

  void on_line(const std::string& line) {
    if (text_) return on_text(line);
    if (line.starts_with("EHLO "))
      return void(reply(std::string("250-mail\r\n") + (secure_ || fault() ? "" : "250-STARTTLS\r\n") +
                        "250 AUTH " + (rng_.chance(500) ? "LOGIN" : "CRAM-MD5 PLAIN")));
    if (line == "STARTTLS") return void(reply("220 go on"));
    if (!secure_) return void(broken_ = "sent without TLS: " + line);
    if (line.starts_with("AUTH ") || line == core::to_base64("ada")) return void(reply("334 "));
    if (line == core::to_base64("secret") || line == core::to_base64({"\0ada\0secret", 11}))
      return void(logged_in_ = reply("235 welcome"));
    if (line == "QUIT") return;
    if (!logged_in_) return void(broken_ = "sent without a login: " + line);
    if (line == "DATA") {
      if (reply("354 go on")) text_.emplace();
    } else if (reply("250 ok") && line.starts_with("RCPT TO:<")) {
      recipients_.push_back(line.substr(9, line.size() - 10));
    }
  }

  void on_text(const std::string& line) {
    if (line != ".") return void(*text_ += line.substr(line.starts_with('.') ? 1 : 0) + "\r\n");
    if (*std::exchange(text_, std::nullopt) != order_.mail) broken_ = "the text has changed";
    if (reply("250 queued")) delivered_ = recipients_;
  }

  core::Rng rng_;
  SmtpSession::Order order_{"mail",
                            rng_.chance(300),
                            "ada",
                            "secret",
                            "a@x",
                            {"b@x", "c@x", "d@x"},
                            "Subject: s\r\n\r\n.\r\n..two\r\nRCPT TO:<e@x>\r\n"};
  SmtpSession session_{order_};
  core::Instant now_{};
  bool handshake_ = false, secure_ = false, logged_in_ = false, faulty_ = false;
  std::string unsent_, broken_;
  std::vector<std::string> recipients_, delivered_;
  std::optional<std::string> text_;
  std::optional<core::server::alert::Posted> outcome_;
};

}  // namespace

std::string check_mail(std::uint64_t seed) {
  core::Rng rng(seed);
  for (int i = 0; i < 20; ++i)
    if (const auto broken = MailHistory(rng.fork()).run(); !broken.empty()) return "mail: " + broken;
  return "";
}

}  // namespace sim

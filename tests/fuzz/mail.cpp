// SPDX-License-Identifier: MPL-2.0
// What a mail server replies.
#include <ranges>

#include "core/base/assert.h"
#include "core/features/alerts/smtp_session.h"
#include "tests/fuzz/target.h"

namespace fuzz {
namespace {

using core::server::alert::SmtpSession;

// Whatever the replies are, only EHLO and STARTTLS are sent before TLS, and nothing after the outcome.
void smtp_replies(core::ByteView in) {
  for (const bool implicit_tls : {false, true}) {
    SmtpSession session({.host = "mail.example.com",
                         .implicit_tls = implicit_tls,
                         .username = "ops",
                         .password = "secret",
                         .from = "nomad@example.com",
                         .to = {"a@example.com", "b@example.com"},
                         .mail = "Subject: down\r\n\r\n.\r\n"});
    bool secure = false, ended = false;
    const auto feed = [&](const SmtpSession::Input& input) {
      auto out = session.step(input, {});
      if (out.start_tls) {
        secure = true;
        out = session.step(SmtpSession::Secured{}, {});
      }
      ASSERT(!ended || (out.send.empty() && !out.outcome));
      for (std::string_view rest = out.send; !secure && !rest.empty();
           rest.remove_prefix(rest.find('\n') + 1))
        ASSERT(rest.starts_with("EHLO ") || rest.starts_with("STARTTLS\r\n"));
      ended = ended || out.outcome;
    };
    feed(SmtpSession::Connected{"192.0.2.1"});
    // A zero byte separates the reads.
    for (const auto piece : std::views::split(in, '\0'))
      feed(SmtpSession::Received{std::string(std::string_view(piece))});
  }
}

std::vector<core::Bytes> smtp_dialogues() {
  using namespace std::string_literals;
  const auto plain = "220 mail\r\n250-mail\r\n250 STARTTLS\r\n220 go\r\n\0"s;
  return {
      plain +
          "250-mail\r\n250 AUTH PLAIN\r\n334 \r\n235 ok\r\n250 ok\r\n250 ok\r\n450 later\r\n354 go\r\n250 "
          "ok\r\n",
      "220 mail\r\n250-mail\r\n250 AUTH=LOGIN\r\n334 a\r\n334 b\r\n235 ok\r\n250 ok\r\n550 no\r\n550 no\r\n"};
}

}  // namespace

std::vector<Target> mail_targets() { return {{"smtp", smtp_replies, smtp_dialogues}}; }

}  // namespace fuzz

// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/mail.h"

#include <catch2/catch.hpp>

#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/utf8.h"
#include "core/features/alerts/courier.h"
#include "core/features/alerts/smtp_session.h"
#include "tests/support/printers.h"

using namespace std::chrono_literals;
using Catch::Contains;

namespace {

using core::server::alert::SmtpSession;

std::string mail_about(const std::string& summary, const std::string& text = "") {
  const core::WallTime now{1'700'000'000'000'000'000};
  const core::health::Message message{"id-1", false, {{.summary = summary, .text = text}}};
  return mail_of(post_of(message, core::health::AlertFormat::email, {"global", "ops"}, now),
                 "nomad@example.com", {"a@example.com", "b@example.com"}, now);
}

struct MailDialogue {
  explicit MailDialogue(std::vector<std::string> to = {"a@x"})
      : session({"mail", false, "ada", "secret", "n@x", std::move(to), "text\r\n"}) {
    session.step(SmtpSession::Connected{"::1"}, {});
  }
  SmtpSession::Output say(const std::string& line) {
    return session.step(SmtpSession::Received{line + "\r\n"}, {});
  }
  void reach_starttls() {
    REQUIRE(say("220 hello").send == "EHLO [IPv6:::1]\r\n");
    REQUIRE(say("250-mail\r\n250 StartTLS").send == "STARTTLS\r\n");
  }
  void reach_login() {
    reach_starttls();
    REQUIRE(say("220 go").start_tls);
    session.step(SmtpSession::Secured{}, {});
    REQUIRE(say("250-mail\r\n250 AUTH LOGIN PLAIN").send == "AUTH PLAIN\r\n");
    REQUIRE(say("334 ").send == "AGFkYQBzZWNyZXQ=\r\n");
  }
  void reach_recipients() {
    reach_login();
    REQUIRE(say("235 ok").send == "MAIL FROM:<n@x>\r\n");
    REQUIRE(say("250 ok").send == "RCPT TO:<a@x>\r\n");
  }
  SmtpSession session;
};

}  // namespace

TEST_CASE("an e-mail has its date, id and recipients, and no header from a job's name", "[alerts]") {
  const auto mail = mail_about("job web\r\nBcc: x@example.org\n\nbody");
  const auto head = mail.substr(0, mail.find("\r\n\r\n") + 2);
  CHECK_THAT(head, Contains("Date: Tue, 14 Nov 2023 22:13:20 +0000\r\n") && Contains("<id-1@example.com>") &&
                       Contains("To: a@example.com,\r\n b@example.com\r\n") &&
                       Contains("Subject: job web  Bcc: x@example.org  body\r\n") && !Contains("\nBcc"));
}

TEST_CASE("an e-mail is ASCII in short lines, and each word of its subject has whole characters",
          "[alerts]") {
  std::string summary = GENERATE("job =?utf-8?q?x?= ",
                                 "j\xC3\xB6"
                                 "b ");
  const bool accented = summary[1] != 'o';
  for (int i = 0; accented && i < 40; ++i) summary += "\xE2\x82\xAC";
  const auto mail = mail_about(summary, "a=b \n" + std::string(500, 'x') + "\xFF");
  std::string subject;
  for (const auto line : core::ascii::split(mail, '\n')) {
    CHECK(line.size() <= 77);
    CHECK(std::ranges::all_of(line, [](char c) { return c == '\r' || (c >= ' ' && c <= '~'); }));
    const auto word = line.find("=?UTF-8?B?");
    if (word == line.npos) continue;
    const auto piece = core::from_base64(line.substr(word + 10, line.size() - word - 13)).value();
    CHECK(core::utf8::find_invalid(piece) == std::string::npos);
    subject += piece;
  }
  CHECK(subject == summary);
  CHECK_THAT(mail, Contains("a=3Db=20\r\n"));
}

TEST_CASE("only a plain address can be a sender or a recipient", "[alerts]") {
  CHECK(core::health::is_mail_address("o'brien+ops@mail-1.example.com"));
  for (const auto* bad :
       {"", "ops", "@x", "a@", "a@b@c", "a..b@x", "Ops <a@x>", "a@x>\r\nDATA", "a@x,b@x", "\xC3\xA4@x"})
    CHECK(!core::health::is_mail_address(bad));
}

TEST_CASE("a mail server without TLS gets no login, whatever it offers", "[alerts]") {
  MailDialogue dialogue;
  dialogue.say("220 hello");
  const auto out = dialogue.say("250-STARTTLS\r\n250 AUTH PLAIN");  // the first line is the server's name
  CHECK(out.send.empty());
  CHECK_THAT(out.outcome.value().error, Contains("does not offer STARTTLS"));
}

TEST_CASE("replies that come between STARTTLS and the handshake end the session", "[alerts]") {
  MailDialogue dialogue;
  dialogue.reach_starttls();
  const auto out = dialogue.say("220 go\r\n250 AUTH PLAIN");
  CHECK(!out.start_tls);
  CHECK_THAT(out.outcome.value().error, Contains("plain text"));
}

TEST_CASE("the answers of another kind of server are not shown or collected", "[alerts]") {
  CHECK(MailDialogue().say("SSH-2.0-private").outcome.value().error ==
        "mail does not speak SMTP on this port");
  CHECK_THAT(MailDialogue().say("220-" + std::string(20'000, 'x')).outcome.value().error,
             Contains("too long"));
}

TEST_CASE("a refused login is tried again after a pause, and its error repeats nothing", "[alerts]") {
  MailDialogue dialogue;
  dialogue.reach_login();
  const auto outcome = dialogue.say("535 bad: AGFkYQBzZWNyZXQ=").outcome.value();
  CHECK(outcome.error == "mail refused the login: 535");
  CHECK(outcome.retry_after == 1min);
}

TEST_CASE("a recipient that is refused or deferred keeps the message from no other", "[alerts]") {
  const std::string code = GENERATE("450", "550");
  MailDialogue dialogue({"a@x", "b@x"});
  dialogue.reach_recipients();
  dialogue.say(code + " not a");
  REQUIRE(dialogue.say("250 ok").send == "DATA\r\n");
  REQUIRE(dialogue.say("354 go").send == "text\r\n.\r\n");
  const auto outcome = dialogue.say("250 queued").outcome.value();
  CHECK_THAT(outcome.error, Contains("the recipient a@x: " + code + " not a"));

  core::health::Ledger ledger;
  ledger.outbox = {{"1", false, {{.id = "web"}}}};
  core::server::alert::Courier courier;
  courier.on_posted("1", outcome, core::health::AlertFormat::email, ledger, {});
  CHECK(ledger.outbox.size() == (code == "450" ? 1U : 0U));
  CHECK(courier.reached("1") ==
        (code == "450" ? std::vector<std::string>{"b@x"} : std::vector<std::string>{}));
}

TEST_CASE("a recipient that is always deferred keeps later messages from no other", "[alerts]") {
  const bool others_have_it = GENERATE(true, false), one_waits = GENERATE(true, false);
  core::health::Ledger ledger;
  ledger.outbox = {{"firing", false, {{.name = "web"}, {.name = "db"}}},
                   {"later", true, {{.name = one_waits ? "web" : "cache"}}}};
  core::server::alert::Courier courier;
  core::server::alert::Posted deferred{.status = 429, .error = "450 domain not found"};
  if (others_have_it) deferred.reached = {"b@x"};
  for (int i = 0; i < 11; ++i) {
    REQUIRE(ledger.outbox.front().id == "firing");
    courier.on_posted("firing", deferred, core::health::AlertFormat::email, ledger, {});
    deferred.reached.clear();
  }
  const bool yields = others_have_it && one_waits;
  CHECK(ledger.outbox.front().id == (yields ? "later" : "firing"));
  CHECK(ledger.dropped == (yields ? 1U : 0U));
}

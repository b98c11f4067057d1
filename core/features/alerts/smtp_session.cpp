// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/smtp_session.h"

#include "core/base/calls.h"
#include "core/base/limits/alerts.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"

namespace core::server::alert {
namespace {

// Mail servers ban an address that keeps failing to log in.
constexpr Duration kPauseAfterRefusal = 1min;
constexpr std::size_t kReplyShown = 200;

// A line that begins with a dot gets another, so that only the last line ends the text.
std::string dot_stuffed(std::string_view mail) {
  std::string out;
  for (const char c : mail) {
    if (c == '.' && (out.empty() || out.back() == '\n')) out += '.';
    out += c;
  }
  return out;
}

// The parameters of an extension in the reply to EHLO, in lower case. Null if the server lacks it.
std::optional<std::vector<std::string>> smtp_extension(const std::vector<std::string>& lines,
                                                       std::string_view name) {
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto line = ascii::lower(lines[i]);
    if (const auto words = ascii::fields(line, " ="); !words.empty() && words.front() == name)
      return std::vector<std::string>(words.begin() + 1, words.end());
  }
  return std::nullopt;
}

}  // namespace

SmtpSession::Output SmtpSession::step(const Input& input, Now now) {
  if (stage_ == Stage::ended) return {};
  std::visit(Overloaded{[&](const Wake&) {
                          if (deadline_ && now.at >= *deadline_)
                            end({.timed_out = true, .error = order_.host + " did not answer in time"});
                        },
                        [&](const Connected& in) {
                          deadline_ = now.at + limits::kMailTimeMax;
                          const bool v6 = in.own_ip.find(':') != std::string::npos;
                          hello_ = (v6 ? "EHLO [IPv6:" : "EHLO [") + in.own_ip + "]";
                          out_.start_tls = order_.implicit_tls;
                          stage_ = order_.implicit_tls ? Stage::tls : Stage::greeting;
                        },
                        [&](const Secured&) {
                          secure_ = true;
                          if (order_.implicit_tls)
                            stage_ = Stage::greeting;
                          else
                            send(hello_, Stage::hello);
                        },
                        [&](const Received& in) { on_bytes(in.bytes); },
                        [&](const Broken& in) { fail(": " + in.error.detail); }},
             input);
  return std::exchange(out_, {});
}

void SmtpSession::on_bytes(std::string_view bytes) {
  unread_ += bytes;
  reply_bytes_ += bytes.size();
  if (reply_bytes_ > limits::kMailReplyBytesMax) return fail(" sent a reply that is too long");
  for (auto end = unread_.find('\n');
       end != std::string::npos && stage_ != Stage::ended && stage_ != Stage::tls; end = unread_.find('\n')) {
    const std::string line(ascii::trim(std::string_view(unread_).substr(0, end), "\r"));
    unread_.erase(0, end + 1);
    reply_.code = parse_integer<int>(line.substr(0, 3)).value_or(0);
    if (reply_.code < 200 || reply_.code > 599 || (line.size() > 3 && line[3] != ' ' && line[3] != '-'))
      return fail(" does not speak SMTP on this port");
    reply_.lines.push_back(line.size() > 3 ? line.substr(4) : "");
    if (line.size() > 3 && line[3] == '-') continue;
    reply_bytes_ = unread_.size();
    on_reply(std::exchange(reply_, {}));
  }
  // Anybody on the way could have added these bytes, and they would pass for encrypted replies.
  if (stage_ == Stage::tls && !unread_.empty()) fail(" sent plain text in place of the TLS handshake");
}

void SmtpSession::on_reply(const Reply& reply) {
  const bool good = reply.code / 100 == 2;
  switch (stage_) {
    case Stage::greeting:
      return good ? send(hello_, Stage::hello) : end(refusal("the connection", reply));
    case Stage::hello:
      return good ? on_hello(reply) : end(refusal("EHLO", reply));
    case Stage::starttls:
      if (!good) return end(refusal("STARTTLS", reply));
      out_.start_tls = true;
      stage_ = Stage::tls;
      return;
    case Stage::login:
      return on_login(reply);
    case Stage::sender:
      return good ? send("RCPT TO:<" + order_.to.front() + ">", Stage::recipient)
                  : end(refusal("the sender " + order_.from, reply));
    case Stage::recipient:
      return on_recipient(reply);
    case Stage::data:
      return reply.code == 354 ? send(dot_stuffed(order_.mail) + ".", Stage::text)
                               : end(refusal("the message", reply));
    case Stage::text:
      return on_text(reply);
    case Stage::connection:
    case Stage::tls:
    case Stage::ended:
      UNREACHABLE();
  }
}

void SmtpSession::on_hello(const Reply& reply) {
  if (!secure_)
    return smtp_extension(reply.lines, "starttls")
               ? send("STARTTLS", Stage::starttls)
               : fail(" does not offer STARTTLS, and nothing is sent without encryption");
  if (order_.username.empty()) return send_sender();
  const auto mechanisms = smtp_extension(reply.lines, "auth").value_or(std::vector<std::string>());
  if (std::ranges::count(mechanisms, "plain") > 0) {
    login_answers_ = {'\0' + order_.username + '\0' + order_.password};
    return send("AUTH PLAIN", Stage::login);
  }
  if (std::ranges::count(mechanisms, "login") == 0) return fail(" offers neither AUTH PLAIN nor AUTH LOGIN");
  login_answers_ = {order_.username, order_.password};
  send("AUTH LOGIN", Stage::login);
}

// The error leaves the server's words out, because they may repeat what it was sent.
void SmtpSession::on_login(const Reply& reply) {
  if (reply.code / 100 == 2) return send_sender();
  if (reply.code != 334 || login_answers_.empty()) return end(refusal("the login", {reply.code, {""}}));
  send(to_base64(login_answers_.front()), Stage::login);
  login_answers_.pop_front();
}

// One bad recipient must not keep an alert from the others.
void SmtpSession::on_recipient(const Reply& reply) {
  const auto& recipient = order_.to[recipient_];
  if (reply.code / 100 == 2)
    accepted_.push_back(recipient);
  else if (auto& first = reply.code / 100 == 4 ? deferred_ : refused_; !first)
    first = refusal("the recipient " + recipient, reply);
  if (++recipient_ < order_.to.size())
    return send("RCPT TO:<" + order_.to[recipient_] + ">", Stage::recipient);
  accepted_.empty() ? end(deferred_ ? *deferred_ : *refused_) : send("DATA", Stage::data);
}

void SmtpSession::on_text(const Reply& reply) {
  if (reply.code / 100 != 2) return end(refusal("the message", reply));
  auto outcome = deferred_.value_or(Posted{.status = 200, .error = refused_ ? refused_->error : ""});
  outcome.reached = accepted_;
  end(std::move(outcome));
}

void SmtpSession::send(const std::string& line, Stage next) {
  out_.send += line + "\r\n";
  stage_ = next;
}

void SmtpSession::send_sender() { send("MAIL FROM:<" + order_.from + ">", Stage::sender); }

// A 5xx mostly blames the settings, even after the text. So the message is kept, as after a webhook's 403.
// Only 552 says that it is too large.
Posted SmtpSession::refusal(const std::string& what, const Reply& reply) const {
  auto words = reply.lines.front().substr(0, kReplyShown);
  std::ranges::replace_if(
      words, [](char c) { return c < ' ' || c > '~'; }, '?');
  const bool temporary = reply.code / 100 == 4;
  return {.status = temporary                                    ? 429
                    : reply.code == 552 && stage_ == Stage::text ? 413
                                                                 : 403,
          .error = order_.host + (temporary ? " deferred " : " refused ") + what + ": " +
                   std::to_string(reply.code) + (words.empty() ? "" : " " + words),
          .retry_after = temporary ? Duration{} : kPauseAfterRefusal};
}

void SmtpSession::end(Posted outcome) {
  if (secure_ && outcome.status != 0) out_.send += "QUIT\r\n";
  stage_ = Stage::ended;
  deadline_.reset();
  out_.start_tls = false;
  out_.outcome = std::move(outcome);
}

}  // namespace core::server::alert

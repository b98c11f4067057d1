// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/mail.h"

#include <format>

#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/base/text/utf8.h"

namespace core::health {
namespace {

// RFC 2045 and 2047 allow 76 characters in a line. So many bytes fit into an encoded word after "Subject: ".
constexpr std::size_t kMailLineWidth = 76, kEncodedWordBytes = 39;

bool is_printable(char c) { return c >= ' ' && c <= '~'; }

// Each encoded word has whole characters. Text that looks like one is encoded too, or readers would decode
// it.
std::string subject_header(std::string_view raw) {
  auto text = utf8::repaired(raw);
  std::ranges::replace_if(
      text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, ' ');
  if (std::ranges::all_of(text, is_printable) && text.find("=?") == std::string::npos) return text;
  std::vector<std::string> words;
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    while (end < text.size() && end + utf8::character_size(text, end) - begin <= kEncodedWordBytes)
      end += utf8::character_size(text, end);
    words.push_back("=?UTF-8?B?" + to_base64(std::string_view(text).substr(begin, end - begin)) + "?=");
  }
  return join(words, "\r\n ");
}

std::string quoted_printable(std::string_view text) {
  std::string out;
  for (const auto line : ascii::split(text, '\n')) {
    std::size_t width = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
      const char c = line[i];
      const bool plain = is_printable(c) && c != '=' && (c != ' ' || i + 1 < line.size());
      const auto piece = plain ? std::string(1, c) : std::format("={:02X}", static_cast<unsigned char>(c));
      if (width + piece.size() >= kMailLineWidth) {
        out += "=\r\n";
        width = 0;
      }
      out += piece;
      width += piece.size();
    }
    out += "\r\n";
  }
  return out;
}

std::string date_header(WallTime now) {
  constexpr std::string_view kDays = "ThuFriSatSunMonTueWed",
                             kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const auto time = format_rfc3339(now);
  const auto day = static_cast<std::size_t>((now - WallTime{}) / 24h) % 7;
  const auto month = parse_integer<std::size_t>(time.substr(5, 2)).value_or(1) - 1;
  return std::format("{}, {} {} {} {} +0000", kDays.substr(3 * day, 3), time.substr(8, 2),
                     kMonths.substr(3 * month, 3), time.substr(0, 4), time.substr(11, 8));
}

}  // namespace

bool is_mail_address(std::string_view text) {
  const auto is_dotted = [](std::string_view part, std::string_view signs) {
    const auto fits = [&](char c) {
      const char lower = ascii::lower(c);
      return (lower >= 'a' && lower <= 'z') || (c >= '0' && c <= '9') || signs.find(c) != signs.npos;
    };
    return std::ranges::all_of(ascii::split(part, '.'), [&](std::string_view word) {
      return !word.empty() && std::ranges::all_of(word, fits);
    });
  };
  const auto at = text.find('@');
  return at != text.npos && text.size() <= 254 && is_dotted(text.substr(0, at), "!#$%&'*+-/=?^_`{|}~") &&
         is_dotted(text.substr(at + 1), "-");
}

std::string mail_of(const Post& post, const std::string& from, const std::vector<std::string>& to,
                    WallTime now) {
  return std::format(
      "Date: {}\r\nFrom: {}\r\nTo: {}\r\nSubject: {}\r\nMessage-ID: <{}{}>\r\n"
      "Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n"
      "Content-Transfer-Encoding: quoted-printable\r\n\r\n{}",
      date_header(now), from, join(to, ",\r\n "), subject_header(post.subject), post.message,
      from.substr(from.find('@')), quoted_printable(post.body));
}

}  // namespace core::health

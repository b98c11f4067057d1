// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/url_login.h"

#include <algorithm>

namespace core {
namespace {

// The login of the URL whose host part begins at `from`, without the "@". Passwords often have an "@" that is
// not encoded, so the last one counts.
std::string_view login_from(std::string_view text, std::size_t from) {
  const auto authority = text.substr(from, text.find_first_of("/?# \t\r\n\"\\", from) - from);
  const auto at = authority.rfind('@');
  return authority.substr(0, at == std::string_view::npos ? 0 : at);
}

}  // namespace

UrlLogin split_login(std::string_view url) {
  const auto scheme = url.find("://");
  const auto login = scheme == std::string_view::npos ? "" : login_from(url, scheme + 3);
  if (login.empty()) return {std::string(url), {}, {}};
  const auto colon = std::min(login.find(':'), login.size());
  return {std::string(url.substr(0, scheme + 3)).append(url.substr(scheme + 3 + login.size() + 1)),
          std::string(login.substr(0, colon)), std::string(login.substr(std::min(colon + 1, login.size())))};
}

std::string without_logins(std::string_view text) {
  std::string out;
  for (auto scheme = text.find("://"); scheme != std::string_view::npos; scheme = text.find("://")) {
    const auto login = login_from(text, scheme + 3);
    const bool harmless = login.empty() || (text.substr(0, scheme).ends_with("ssh") &&
                                            login.find(':') == std::string_view::npos);
    out.append(text.substr(0, scheme + 3)).append(harmless ? login : "redacted");
    text.remove_prefix(scheme + 3 + login.size());
  }
  return out.append(text);
}

std::string with_origins_only(std::string_view text) {
  std::string out;
  for (auto scheme = text.find("://"); scheme != std::string_view::npos; scheme = text.find("://")) {
    out.append(text.substr(0, scheme + 3));
    text.remove_prefix(scheme + 3);
    auto rest = text.substr(0, text.find_first_of(" \t\r\n"));
    rest = rest.substr(0, rest.find_last_not_of("\"':,;)") + 1);  // the punctuation of the sentence stays
    text.remove_prefix(rest.size());
    auto host = rest.substr(0, rest.find_first_of("/?#"));
    host.remove_prefix(host.rfind('@') + 1);
    // What is no port is the beginning of a password with a "/" that is not encoded.
    const auto colon = host.find(':', host.starts_with('[') ? host.find(']') : 0);
    const bool is_login = colon != host.npos && host.find_first_not_of("0123456789", colon + 1) != host.npos;
    out.append(is_login ? "redacted" : host);
  }
  return out.append(text);
}

}  // namespace core

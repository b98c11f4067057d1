// SPDX-License-Identifier: MPL-2.0
// Finds the login in a URL, "user:password@" before the host, so that it can be kept out of what people and
// other programs see.
#pragma once

#include <string>
#include <string_view>

namespace core {

struct UrlLogin {
  std::string url;             // without the login
  std::string user, password;  // percent-encoded, as in the URL
};
UrlLogin split_login(std::string_view url);

// The text with the login of each URL in it replaced by "redacted". A user without a password is replaced
// too, since tokens are given that way, except with ssh.
std::string without_logins(std::string_view text);

// The text with each URL in it cut down to its scheme, host and port, for errors and logs. A login, a path
// and a query may each be a secret: the path of a webhook is its password.
std::string with_origins_only(std::string_view text);

}  // namespace core

// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/url_login.h"

#include <catch2/catch.hpp>

TEST_CASE("the login of a URL is split off", "[base][url]") {
  const auto login = core::split_login("https://me:p@ss:1@host:8443/a@b");
  CHECK(login.url == "https://host:8443/a@b");
  CHECK(login.user == "me");
  CHECK(login.password == "p@ss:1");
  CHECK(core::split_login("https://host/a@b").url == "https://host/a@b");
}

TEST_CASE("logins are removed from all URLs in a text", "[base][url]") {
  CHECK(core::without_logins("'https://token@a/x', pg://u:p@b and ssh://git@c/y, mail me@d") ==
        "'https://redacted@a/x', pg://redacted@b and ssh://git@c/y, mail me@d");
  CHECK(core::without_logins("http://a me@b ssh://u:p@c ://") == "http://a me@b ssh://redacted@c ://");
}

TEST_CASE("URLs in a text are cut down to their origins", "[base][url]") {
  CHECK(core::with_origins_only("no 'https://u:p@a:8443/x?y': http://[::1]:80?key, http://b#c and /file") ==
        "no 'https://a:8443': http://[::1]:80, http://b and /file");
  CHECK(core::with_origins_only("https://user:pass/word@host/x") == "https://redacted");
  CHECK(core::with_origins_only("https://host/a@b/c") == "https://host");
  CHECK(core::with_origins_only("://: http://[") == "://: http://[");
}

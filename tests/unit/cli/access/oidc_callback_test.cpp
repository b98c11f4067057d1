// SPDX-License-Identifier: MPL-2.0
#include "cli/access/oidc_callback.h"

#include <catch2/catch.hpp>

using cli::OidcListener;

TEST_CASE("the browser comes back to an address that only this machine reaches", "[cli][login]") {
  const auto redirect = [](const std::string& address) {
    const auto listener = OidcListener::at(address);
    return listener.ok() ? listener->redirect_uri() : listener.error().detail;
  };
  CHECK(redirect("localhost:4649") == "http://localhost:4649/oidc/callback");
  CHECK(redirect("127.0.0.1") == "http://127.0.0.1:4649/oidc/callback");
  CHECK(redirect("[::1]:80") == "http://[::1]:80/oidc/callback");
  for (const std::string elsewhere :
       {"0.0.0.0:4649", "10.0.0.1:4649", "example.com:4649", "127.evil.example:1"})
    CHECK(redirect(elsewhere) ==
          "the callback address must be a loopback address, like localhost:4649, not \"" + elsewhere + "\"");
}

TEST_CASE("a browser that does not come back is not waited for without end", "[cli][login]") {
  const auto listener = OidcListener::at("127.0.0.1:0");
  REQUIRE(listener.ok());
  bool ready = false;
  const auto outcome = listener->wait("state", std::chrono::milliseconds(10), [&] { ready = true; });
  CHECK(ready);
  REQUIRE_FALSE(outcome.ok());
  CHECK(outcome.error().detail == "no login callback arrived from the browser within 10ms");
}

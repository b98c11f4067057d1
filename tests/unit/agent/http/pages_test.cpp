// SPDX-License-Identifier: MPL-2.0
#include "agent/http/pages.h"

#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

using agent::http::anybodys_name;
using agent::http::foreign_page;
using net::http::Headers;
using net::http::Method;

namespace {

struct Asked {
  std::vector<std::pair<const char*, const char*>> headers;
  Method method = Method::put;
  const char* peer = "127.0.0.1";
};

bool refused(const Asked& asked, std::string_view trusted = "") {
  net::http::Request request;
  request.method = asked.method;
  request.peer.ip = asked.peer;
  for (const auto& [name, value] : asked.headers) request.headers.add(name, value);
  return foreign_page(request, trusted).has_value();
}

}  // namespace

TEST_CASE("programs, proxies and an agent's own pages may change things", "[http][pages]") {
  const std::vector<Asked> fine{
      {{{"Host", "127.0.0.1:4646"}, {"User-Agent", "curl/7.88.1"}}},
      {{{"Host", "localhost:4646"}}},
      {{{"Host", "[::1]:4646"}}},
      {{{"Host", "build-box:4646"}}},
      {{{"Host", "nomad.service.consul:4646"}}},
      {{{"Host", "nomad.example.com:4646"}}, Method::put, "10.0.0.7"},
      {{{"Host", "nomad.example.com"}, {"X-Forwarded-For", "10.0.0.7"}}},
      {{{"Host", "nomad.example.com"},
        {"Origin", "https://nomad.example.com"},
        {"X-Forwarded-For", "10.0.0.7"}}},
      {{{"Host", "127.0.0.1:4646"},
        {"Origin", "https://nomad.example.com"},
        {"Sec-Fetch-Site", "same-origin"}}},
      {{{"Host", "127.0.0.1:4646"},
        {"Origin", "https://nomad.example.com"},
        {"X-Forwarded-Host", "nomad.example.com"}}},
      {{{"Host", "127.0.0.1:4646"}, {"Origin", "http://127.0.0.1:4646"}}},
      {{{"Host", "localhost:4646"}, {"Origin", "http://localhost:4646"}, {"Sec-Fetch-Site", "same-origin"}}},
      {{{"Host", "127.0.0.1:4646"}, {"Sec-Fetch-Site", "none"}}, Method::get},
  };
  for (std::size_t i = 0; i < fine.size(); ++i) {
    CAPTURE(i);
    CHECK_FALSE(refused(fine[i]));
  }
}

TEST_CASE("pages of other origins, and names that anybody can own, may not", "[http][pages]") {
  const std::vector<Asked> foreign{
      {{{"Host", "127.0.0.1:4646"}, {"Origin", "https://evil.example"}}, Method::post},
      {{{"Host", "127.0.0.1:4646"}, {"Origin", "null"}}, Method::post},
      {{{"Host", "127.0.0.1:4646"}, {"Origin", "http://127.0.0.1:8080"}}, Method::post},
      {{{"Host", "localhost:4646"}, {"Origin", "http://localhost:8080"}, {"Sec-Fetch-Site", "same-site"}},
       Method::post},
      {{{"Host", "127.0.0.1:4646"}, {"Sec-Fetch-Site", "cross-site"}}, Method::get},
      {{{"Host", "10.0.0.5:4646"}, {"User-Agent", "Mozilla/5.0"}}, Method::get},
      {{{"Host", "evil.example:4646"}}},
      {{{"Host", "evil.example:4646"}, {"Origin", "http://evil.example:4646"}}},
      {{{"Host", "evil.example:4646"},
        {"Origin", "http://evil.example:4646"},
        {"X-Forwarded-For", "1.2.3.4"}},
       Method::put,
       "10.0.0.7"},
      {{{"Host", "127.0.0.1.evil.example"}}},
  };
  for (std::size_t i = 0; i < foreign.size(); ++i) {
    CAPTURE(i);
    CHECK(refused(foreign[i]));
  }
}

TEST_CASE("an origin that the configuration lets read may also write", "[http][pages]") {
  const Asked page{
      {{"Host", "127.0.0.1:4646"}, {"Origin", "http://tools.example.com"}, {"Sec-Fetch-Site", "cross-site"}},
      Method::post};
  CHECK_FALSE(refused(page, "http://tools.example.com"));
  CHECK(refused(page, "*"));
}

TEST_CASE("addresses and names that cannot be registered are trusted as hosts", "[http][pages]") {
  for (const auto* own : {"10.0.0.1", "10.0.0.1:4646", "[fe80::1]:4646", "localhost", "box", "a.localhost",
                          "box.lan", "nomad.service.consul.", ""})
    CHECK_FALSE(anybodys_name(own));
  for (const auto* other :
       {"evil.example", "evil.example:80", "localhost.evil.example", "a.co.", "EVIL.Example"})
    CHECK(anybodys_name(other));
}

TEST_CASE("a foreign page changes nothing, but may not be kept from reading", "[http][pages]") {
  test::HttpRig rig;
  const auto ask = [&](Method method, const std::string& target) {
    net::http::Outgoing request{.method = method, .target = target, .body = ""};
    request.headers.add("Origin", "https://evil.example");
    return rig.http.try_call(std::move(request)).value().status;
  };
  CHECK(ask(Method::post, "/v1/jobs") == 403);
  CHECK(ask(Method::delete_, "/v1/job/web") == 403);
  CHECK(ask(Method::put, "/v1/system/gc") == 403);
  CHECK(ask(Method::get, "/v1/client/gc") == 403);
  CHECK(ask(Method::get, "/v1/agent/keyring/list") == 403);
  CHECK(rig.gateway.commands.empty());
  CHECK(rig.node.wishes.empty());
  CHECK(ask(Method::get, "/v1/jobs") == 404);
}

TEST_CASE("over plain http the agent's own pages may read, but no link and no rebound name",
          "[http][pages]") {
  const auto reads = [](const char* host, const char* header, const char* value, bool token_is_checked) {
    net::http::Request request;
    request.peer.ip = "10.0.0.7";
    request.method = Method::get;
    request.headers.add("Host", host);
    request.headers.add("User-Agent", "Mozilla/5.0");
    request.headers.add(header, value);
    return !foreign_page(request, "", token_is_checked);
  };
  CHECK(reads("10.0.0.5:4646", "X-Nomad-Token", "secret", true));
  CHECK(reads("10.0.0.5:4646", "X-Requested-With", "nomad", false));
  CHECK(reads("nomad.example.com", "X-Nomad-Token", "secret", true));
  CHECK_FALSE(reads("10.0.0.5:4646", "Authorization", "Basic cached", true));
  CHECK_FALSE(reads("10.0.0.5:4646", "X-Requested-With", "com.example.webview", true));
  CHECK_FALSE(reads("evil.example.com", "X-Requested-With", "nomad", true));
  CHECK_FALSE(reads("evil.example.com", "X-Nomad-Token", "guessed", false));
}

// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/transfer.h"

#include <catch2/catch.hpp>

#include <string>

#include "net/http/zip.h"

using namespace net::http;

TEST_CASE("a redirect is resolved against its origin, whose login stays there") {
  const auto from = parse_location("HTTPS://u%40:p@host:8443/a/b c?x=1#part").value();
  CHECK(from.login == "u@:p");
  const auto to = [&](const char* reference) {
    const auto next = follow(from, reference);
    return next.ok() ? next->login + " " + next->host + next->target : "refused";
  };
  CHECK(from.target == "/a/b%20c?x=1");
  CHECK(to("../d?y=a:b") == "u@:p host:8443/d?y=a:b");
  CHECK(to("/e\r\nX: y") == "u@:p host:8443/e%0D%0AX:%20y");
  CHECK(to("//other?z") == " other/?z");
  CHECK(to("file:///etc/passwd") == "refused");
}

TEST_CASE("gzip streams are read in pieces of any size, one after the other") {
  const auto compressed = gzip(std::string(100'000, 'a')).value() + gzip("b").value();
  const std::size_t size = GENERATE(1, 7, 100'000);
  std::string plain;
  Gunzip stream;
  for (std::size_t at = 0; at < compressed.size(); at += size)
    REQUIRE(stream
                .add(compressed.substr(at, size),
                     [&](core::ByteView piece) {
                       plain.append(piece);
                       return core::ok_status();
                     })
                .ok());
  CHECK(stream.finish().ok());
  CHECK(plain == std::string(100'000, 'a') + "b");
  CHECK_FALSE(gunzip(compressed.substr(0, compressed.size() - 1)).ok());
}

// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/client/proxy_care.h"

#include <catch2/catch.hpp>

using namespace core;
using client::ProxyCare;

TEST_CASE("a connection is silent only if it cannot have carried a request", "[client][ingress]") {
  const auto silent = [](const client::TcpCounters& one) {
    return is_silent(one, {80, 443}, WallTime{} + 1h);
  };
  CHECK(silent({80, 0, 0, 1min}));
  CHECK(silent({80, 13, 0, 1min}));
  CHECK(silent({443, 300, 0, 1min}));
  CHECK_FALSE(silent({80, 0, 0, 40s}));
  CHECK_FALSE(silent({80, 14, 0, 1min}));
  CHECK_FALSE(silent({443, 300, 1, 1min}));
  CHECK_FALSE(silent({22, 0, 0, 1min}));
  CHECK_FALSE(silent({80, 0, 0, 2h}));
}

TEST_CASE("an image of the ingress is held without a gap", "[client][ingress]") {
  ProxyCare care;
  client::Now now{};
  const auto wake = [&] {
    now.at = care.next_deadline().value();
    return care.step(client::Woke{}, now);
  };
  const auto first = care.step(ProxyCare::Seen{{"a"}, {"lego"}}, now).started.at(0).id;
  CHECK(care.step(ProxyCare::Replied{first, {Unit{}}}, now).present.contains("lego"));

  const auto failed = wake().started.at(0).id;
  const auto after_failure = care.step(ProxyCare::Replied{failed, Error{Errc::unavailable, "away"}}, now);
  CHECK(after_failure.dropped == std::vector{failed});
  CHECK(after_failure.present.empty());

  const auto third = wake().started.at(0).id;
  CHECK(care.step(ProxyCare::Replied{third, {Unit{}}}, now).dropped == std::vector{first});
  CHECK(care.step(ProxyCare::Seen{{"a"}}, now).dropped.empty());
  CHECK((care.next_deadline() == now.at + 1h));
  CHECK(wake().dropped == std::vector{third});
  CHECK_FALSE(care.next_deadline().has_value());
}

TEST_CASE("the ports of a starting proxy are closed until it has its routes, or has ended",
          "[client][ingress]") {
  ProxyCare care;
  client::Now now{};
  auto last = care.step(ProxyCare::Seen{{"a"}, {}, {{80, 443, {}, true}}}, now).started.at(0);
  CHECK(std::get<ProxyCare::ClosePorts>(last.request).time > 0s);
  const auto answer = [&](const Result<std::variant<Unit>>& result) {
    auto started = care.step(ProxyCare::Replied{last.id, result}, now).started;
    now.at += 100ms;
    last = started.empty() ? care.step(client::Woke{}, now).started.at(0) : started.at(0);
  };
  const Error no_routes{Errc::unavailable, "404"};
  answer({Unit{}});
  answer(no_routes);
  REQUIRE(std::holds_alternative<ProxyCare::ProbeRoutes>(last.request));
  SECTION("it has its routes") { answer({Unit{}}); }
  SECTION("it has ended") {
    CHECK(care.step(ProxyCare::Seen{{"a"}}, now).started.empty());
    answer(no_routes);
  }
  CHECK(std::get<ProxyCare::ClosePorts>(last.request).time == 0s);
}

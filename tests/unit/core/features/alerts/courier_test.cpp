// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/courier.h"

#include <catch2/catch.hpp>

#include "core/features/alerts/repeater.h"
#include "tests/support/printers.h"

using namespace std::chrono_literals;

namespace {

using core::health::Message;
using AlertNames = std::vector<std::string>;

Message message_about(const std::string& id, const AlertNames& names, bool resolved = false) {
  Message out{id, resolved, {}};
  for (const auto& name : names) out.alerts.push_back({.id = name, .name = name, .problem = name});
  return out;
}

// The receiver answers every message about "bad" with `bad`, and all others with `others`.
struct Delivery {
  void run(core::Duration time) {
    for (const auto until = now + time; now < until; now += 100ms) {
      while (courier.untangle(ledger)) continue;
      const auto* message = courier.take(
          ledger, [](const Message&) { return true; }, now);
      if (message == nullptr) continue;
      ++requests;
      const bool poisoned =
          std::ranges::any_of(message->alerts, [](const auto& one) { return one.name == "bad"; });
      const int status = poisoned ? bad : others;
      if (status == 200)
        for (const auto& alert : message->alerts)
          taken.push_back(alert.name + (message->resolved ? " over" : ""));
      courier.on_posted(std::string(message->id),
                        {.status = status, .error = "no", .retry_after = retry_after},
                        core::health::AlertFormat::json, ledger, now);
    }
  }
  int bad = 400, others = 200, requests = 0;
  core::Duration retry_after{};
  core::Instant now{1h};
  core::health::Ledger ledger;
  core::server::alert::Courier courier;
  AlertNames taken;
};

}  // namespace

TEST_CASE("a message that is refused for good holds up no other, and is dropped and reported", "[alerts]") {
  Delivery delivery;
  delivery.bad = GENERATE(400, 403, 500);
  delivery.ledger.outbox = {message_about("1", {"bad"}), message_about("2", {"web"})};
  delivery.run(2s);
  CHECK(delivery.taken == AlertNames{"web"});
  delivery.run(10min);
  CHECK(delivery.ledger.outbox.empty());
  CHECK(delivery.ledger.dropped == 1);
  CHECK(!delivery.ledger.refusal.empty());
  CHECK(delivery.ledger.error.empty());
}

TEST_CASE("the other alerts of a refused message arrive", "[alerts]") {
  Delivery delivery;
  delivery.ledger.outbox = {message_about("1", {"a", "b", "bad", "c", "d"})};
  delivery.run(10s);
  CHECK(delivery.taken == AlertNames{"a", "b", "c", "d"});
  CHECK(delivery.ledger.dropped == 1);
}

TEST_CASE("an alert does not wait with the end of one that fails", "[alerts]") {
  Delivery delivery;
  delivery.bad = 500;
  delivery.ledger.outbox = {message_about("1", {"bad"}), message_about("2", {"bad", "web"}, true)};
  delivery.run(5s);
  CHECK(delivery.taken == AlertNames{"web over"});
}

TEST_CASE("a receiver that is down for a day loses nothing, and gets an end after its beginning",
          "[alerts]") {
  Delivery delivery;
  delivery.others = GENERATE(0, 401, 404, 429, 503);
  delivery.ledger.outbox = {message_about("1", {"web"}), message_about("2", {"web"}, true),
                            message_about("3", {"api"})};
  for (int hour = 0; hour < 24; ++hour, delivery.now += 1h) delivery.run(2min);
  CHECK(delivery.ledger.error == "no");
  delivery.others = 200;
  delivery.run(1s);
  std::erase(delivery.taken, "api");
  CHECK(delivery.taken == AlertNames{"web", "web over"});
  CHECK(delivery.ledger.dropped == 0);
  CHECK(delivery.ledger.outbox.empty());
}

TEST_CASE("a receiver gets the pause that it asks for", "[alerts]") {
  Delivery delivery;
  delivery.others = 429;
  delivery.retry_after = 30s;
  delivery.ledger.outbox = {message_about("1", {"web"}), message_about("2", {"api"})};
  delivery.run(29s);
  CHECK(delivery.requests == 1);
  delivery.run(2s);
  CHECK(delivery.requests == 2);
}

TEST_CASE("Alertmanager gets open alerts again and again, and resolved ones for five minutes", "[alerts]") {
  core::server::alert::Repeater repeater;
  core::health::Ledger ledger;
  const core::Instant start{1h};
  const auto firing = message_about("1", {"web"});
  ledger.open = firing.alerts;
  repeater.on_accepted(firing, start);
  repeater.on_accepted(message_about("2", {"api"}, true), start);
  CHECK(repeater.take(ledger, start + 29s).empty());
  CHECK(repeater.take(ledger, start + 30s).size() == 2);
  CHECK(repeater.repeat_at(ledger) == start + 60s);
  CHECK(repeater.take(ledger, start + 6min).size() == 1);
  ledger.open.clear();
  CHECK(!repeater.repeat_at(ledger));
}

// SPDX-License-Identifier: MPL-2.0
#include "core/server/saving.h"

#include <catch2/catch.hpp>

using core::Errc;
using core::Index;
using core::Instant;
using core::ServerId;
using core::raft::Save;
using core::server::Saving;
using namespace std::chrono_literals;

namespace {

constexpr Instant kStart{1000s};

Save numbered(std::uint64_t number) {
  Save save;
  save.number = number;
  save.then_send.push_back({ServerId{"to-" + std::to_string(number)}, core::raft::TimeoutNow{}});
  return save;
}
Save dropping(std::uint64_t number, Index before) {
  auto save = numbered(number);
  save.drop_before = before;
  return save;
}

template <class Step>
bool is(const Saving::Step& step) {
  return std::holds_alternative<Step>(step);
}

}  // namespace

TEST_CASE("saves that arrive during a sync share the next one", "[server][saving]") {
  Saving saving;
  saving.add(numbered(1));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  saving.add(numbered(2));
  saving.add(numbered(3));
  CHECK(is<Saving::Rest>(saving.next(kStart)));
  CHECK(saving.batch().size() == 1);
  CHECK(saving.saved(false).saved.number == 1);
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  CHECK(saving.batch().size() == 2);
  const auto durable = saving.saved(false);
  CHECK(durable.saved.number == 3);
  REQUIRE(durable.then_send.size() == 2);
  CHECK(durable.then_send[0].to == ServerId{"to-2"});
  CHECK(durable.then_send[1].to == ServerId{"to-3"});
  CHECK(is<Saving::Rest>(saving.next(kStart)));
}

TEST_CASE("on a full disk the batch is tried again, with what came since, and nothing is acknowledged",
          "[server][saving]") {
  Saving saving;
  saving.add(numbered(1));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  REQUIRE(saving.failed({Errc::no_space, "full"}, kStart));
  CHECK(saving.full());
  saving.add(numbered(2));
  CHECK(is<Saving::Rest>(saving.next(kStart)));
  const auto again = saving.next_wake();
  REQUIRE(again.has_value());
  REQUIRE(is<Saving::Write>(saving.next(*again)));
  CHECK(saving.batch().size() == 2);
  CHECK(saving.saved(false).then_send.size() == 2);
  CHECK_FALSE(saving.full());
  CHECK_FALSE(saving.next_wake().has_value());
}

TEST_CASE("after any other failure nothing is written any more", "[server][saving]") {
  Saving saving;
  saving.add(numbered(1));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  REQUIRE_FALSE(saving.failed({Errc::io, "broken"}, kStart));
  saving.add(numbered(2));
  CHECK(is<Saving::Rest>(saving.next(kStart + 1h)));
  CHECK_FALSE(saving.next_wake().has_value());
}

TEST_CASE("the log is tidied step by step while no save waits", "[server][saving]") {
  Saving saving;
  saving.add(dropping(1, Index{100}));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  saving.saved(false);
  const auto step = saving.next(kStart);
  REQUIRE(is<Saving::Tidy>(step));
  const auto tidy = std::get<Saving::Tidy>(step);
  CHECK(tidy.drop_before == Index{100});
  CHECK(is<Saving::Rest>(saving.next(kStart)));
  saving.tidied(tidy, false, true);
  REQUIRE(is<Saving::Tidy>(saving.next(kStart)));
  saving.tidied(tidy, true, false);
  CHECK(is<Saving::Rest>(saving.next(kStart)));
}

TEST_CASE("saves do not wait until the log is tidy, and cannot put it off for ever", "[server][saving]") {
  Saving saving;
  saving.add(dropping(1, Index{100}));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  int saves = 0;
  for (;; ++saves) {
    REQUIRE(saves < 100);
    saving.add(numbered(2));
    saving.saved(false);
    const auto step = saving.next(kStart);
    if (is<Saving::Tidy>(step)) break;
    REQUIRE(is<Saving::Write>(step));
  }
  CHECK(saves > 5);
  CHECK(is<Saving::Write>(saving.next(kStart)));  // beside the tidying
}

TEST_CASE("if the next segment cannot be prepared, it is tried again after another save",
          "[server][saving]") {
  Saving saving;
  saving.add(numbered(1));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  saving.saved(true);
  REQUIRE(is<Saving::Tidy>(saving.next(kStart)));
  saving.not_tidied();
  CHECK(is<Saving::Rest>(saving.next(kStart)));
  saving.add(numbered(2));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  saving.saved(true);
  CHECK(is<Saving::Tidy>(saving.next(kStart)));
}

TEST_CASE("on a full disk old segments are removed before the batch that waits for space",
          "[server][saving]") {
  Saving saving;
  saving.add(dropping(1, Index{50}));
  REQUIRE(is<Saving::Write>(saving.next(kStart)));
  REQUIRE(saving.failed({Errc::no_space, "full"}, kStart));
  const auto step = saving.next(kStart);
  REQUIRE(is<Saving::Tidy>(step));
  CHECK(std::get<Saving::Tidy>(step).drop_before == Index{50});
}

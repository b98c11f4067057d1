// SPDX-License-Identifier: MPL-2.0
#include "core/server/storing.h"

#include <catch2/catch.hpp>

#include <memory>
#include <string>
#include <vector>

#include "core/model/log/event.h"

using core::Errc;
using core::Error;
using core::Index;
using core::Instant;
using core::server::Storing;
using What = core::server::Storing::Notice::What;
using namespace std::chrono_literals;

namespace {

constexpr Instant kStart{1000s};

std::vector<core::raft::Entry> entries(std::size_t count, std::size_t bytes = 10, std::uint16_t type = 0) {
  core::raft::Entry entry;
  entry.type = type;
  entry.payload = std::make_shared<const core::Bytes>(bytes, 'x');
  return std::vector(count, entry);
}

template <class Step>
bool is(const Storing::Step& step) {
  return std::holds_alternative<Step>(step);
}

// Applies this many entries; the state is then at their index.
void apply(Storing& storing, std::uint64_t up_to, Instant now = kStart) {
  storing.add(entries(1));
  REQUIRE(is<Storing::Apply>(storing.next(now)));
  storing.applied(Index{up_to}, now);
}
// Begins to write the database, which is due.
void gather(Storing& storing, std::uint64_t up_to, Instant now) {
  REQUIRE(is<Storing::Gather>(storing.next(now)));
  storing.gathered(Index{up_to});
}
void finish(Storing& storing, Instant now) {
  storing.written(false, now);
  REQUIRE(is<Storing::Finish>(storing.next(now)));
  storing.finished(now);
}
// The write fails; returns whether it may be tried again.
bool fail(Storing& storing, Errc code, Instant now) {
  storing.written(false, now);
  REQUIRE(is<Storing::Finish>(storing.next(now)));
  return storing.failed({code, "why"}, now);
}
std::vector<What> notices(Storing& storing) {
  std::vector<What> out;
  for (const auto& notice : storing.take_notices()) out.push_back(notice.what);
  return out;
}

}  // namespace

TEST_CASE("entries that come while others are applied form the next batch", "[storing]") {
  Storing storing{Index{0}};
  CHECK(is<Storing::Rest>(storing.next(kStart)));
  storing.add(entries(8));
  const auto first = storing.next(kStart);
  REQUIRE(is<Storing::Apply>(first));
  CHECK(std::get<Storing::Apply>(first).entries.size() == 8);
  storing.add(entries(1));
  storing.add(entries(2));
  CHECK(is<Storing::Rest>(storing.next(kStart)));
  storing.applied(Index{8}, kStart);
  const auto second = storing.next(kStart);
  REQUIRE(is<Storing::Apply>(second));
  CHECK(std::get<Storing::Apply>(second).entries.size() == 3);
}

TEST_CASE("a few small entries are not worth a thread, and wait until earlier results are reported",
          "[storing]") {
  Storing storing{Index{0}};
  const auto [some, small] = GENERATE(table<std::vector<core::raft::Entry>, bool>(
      {{entries(4), true},
       {entries(5), false},
       {entries(1, 5000), false},
       {entries(1, 10, core::model::SnapshotRestored::kType), false}}));
  storing.add(some);
  CHECK(is<Storing::Rest>(storing.next(kStart, true)) == small);
  if (!small) return;
  const auto step = storing.next(kStart);
  REQUIRE(is<Storing::Apply>(step));
  CHECK(std::get<Storing::Apply>(step).small);
}

TEST_CASE("the database is written shortly after the first change, or when somebody waits for it",
          "[storing]") {
  Storing storing{Index{0}};
  CHECK(!storing.next_wake());
  apply(storing, 1);
  apply(storing, 2, kStart + 60ms);
  CHECK(storing.next_wake() == kStart + 100ms);
  CHECK(is<Storing::Rest>(storing.next(kStart + 99ms)));
  auto now = kStart + 100ms;
  SECTION("time") {}
  SECTION("a reader") {
    now = kStart + 70ms;
    CHECK(!storing.has(Index{2}));
  }
  gather(storing, 2, now);
  CHECK(!storing.has(Index{2}));
  finish(storing, now);
  CHECK(storing.has(Index{2})->ok());
  CHECK(storing.stored() == Index{2});
  CHECK(!storing.next_wake());
}

TEST_CASE("after a long write the next one waits longer, but only half a second", "[storing]") {
  const auto [took, rest] =
      GENERATE(table<core::Duration, core::Duration>({{10ms, 100ms}, {60ms, 300ms}, {2s, 500ms}}));
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  const auto now = kStart + 100ms + took;
  finish(storing, now);
  apply(storing, 2, now);
  CHECK(storing.next_wake() == now + rest);
  CHECK(!storing.has(Index{2}));
  gather(storing, 2, now);  // a reader does not wait for that
}

TEST_CASE("after a long write of megabytes the next one waits up to two seconds", "[storing]") {
  Storing storing{Index{0}};
  storing.add(entries(4, 1 << 20));
  REQUIRE(is<Storing::Apply>(storing.next(kStart)));
  storing.applied(Index{4}, kStart);
  gather(storing, 4, kStart + 100ms);
  finish(storing, kStart + 1s);
  apply(storing, 5, kStart + 1s);
  CHECK(storing.next_wake() == kStart + 3s);
  gather(storing, 5, kStart + 3s);
  finish(storing, kStart + 4s);
  apply(storing, 6, kStart + 4s);
  CHECK(storing.next_wake() == kStart + 4500ms);
}

TEST_CASE("the database is written when many changes have gathered", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 4095);
  CHECK(is<Storing::Rest>(storing.next(kStart)));
  apply(storing, 4096);
  gather(storing, 4096, kStart);
}

TEST_CASE("entries are applied while the database is written, until it falls far behind", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  apply(storing, 16383, kStart + 100ms);
  apply(storing, 16384, kStart + 100ms);
  storing.add(entries(1));
  CHECK(is<Storing::Rest>(storing.next(kStart + 100ms)));
  finish(storing, kStart + 200ms);
  gather(storing, 16384, kStart + 200ms);
}

TEST_CASE("a few large entries are far behind too", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  storing.add(entries(48, 1 << 20));
  for (std::uint64_t last = 5; last <= 49; last += 4) {  // a batch has 4 MiB
    REQUIRE(is<Storing::Apply>(storing.next(kStart + 100ms)));
    storing.applied(Index{last}, kStart + 100ms);
  }
  storing.add(entries(1));
  CHECK(is<Storing::Rest>(storing.next(kStart + 100ms)));
  finish(storing, kStart + 150ms);
  gather(storing, 49, kStart + 150ms);
  CHECK(is<Storing::Apply>(storing.next(kStart + 150ms)));
}

TEST_CASE("what replaces the state waits until the database is written", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  SECTION("a snapshot of another server") {
    storing.add(entries(1));
    storing.install();
    CHECK(is<Storing::Rest>(storing.next(kStart + 100ms)));
    finish(storing, kStart + 200ms);
    REQUIRE(is<Storing::Install>(storing.next(kStart + 200ms)));
    storing.installed(Index{50});
    CHECK(storing.has(Index{50})->ok());
    CHECK(is<Storing::Rest>(storing.next(kStart + 200ms)));  // the entry was dropped
  }
  SECTION("an operator's snapshot") {
    storing.add(entries(1, 10, core::model::SnapshotRestored::kType));
    CHECK(is<Storing::Rest>(storing.next(kStart + 100ms)));
    finish(storing, kStart + 200ms);
    CHECK(is<Storing::Apply>(storing.next(kStart + 200ms)));
  }
}

TEST_CASE("a snapshot that comes while another is installed is installed too", "[storing]") {
  Storing storing{Index{0}};
  storing.install();
  REQUIRE(is<Storing::Install>(storing.next(kStart)));
  storing.install();
  storing.installed(Index{50});
  CHECK(is<Storing::Install>(storing.next(kStart)));
}

TEST_CASE("while the disk is full readers are refused, entries applied, and the write is tried again",
          "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  CHECK(!storing.has(Index{1}));
  auto now = kStart;
  gather(storing, 1, now);
  CHECK(fail(storing, Errc::no_space, now));
  CHECK(notices(storing) == std::vector{What::full});
  CHECK(storing.has(Index{1})->error().code == Errc::no_space);
  apply(storing, 2);
  CHECK(is<Storing::Rest>(storing.next(now + 499ms)));
  CHECK(storing.next_wake() == now + 500ms);
  now += 500ms;
  gather(storing, 1, now);
  CHECK(fail(storing, Errc::no_space, now));
  CHECK(notices(storing).empty());
  now += 500ms;
  gather(storing, 1, now);
  finish(storing, now);
  CHECK(notices(storing) == std::vector{What::has_space});
  CHECK(storing.has(Index{1})->ok());
  CHECK(!storing.has(Index{2}));
}

TEST_CASE("another program may lock the database for five seconds before readers are refused", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  auto now = kStart + 100ms;
  for (; now < kStart + 5100ms; now += 100ms) {
    gather(storing, 1, now);
    CHECK(fail(storing, Errc::busy, now));
    CHECK(!storing.has(Index{1}));
  }
  CHECK(notices(storing).empty());
  gather(storing, 1, now);
  CHECK(fail(storing, Errc::busy, now));
  CHECK(notices(storing) == std::vector{What::locked});
  CHECK(storing.has(Index{1})->error().code == Errc::unavailable);
  now += 100ms;
  gather(storing, 1, now);
  finish(storing, now);
  CHECK(notices(storing) == std::vector{What::free});
}

TEST_CASE("a snapshot that cannot be installed for now is tried again", "[storing]") {
  Storing storing{Index{0}};
  storing.install();
  REQUIRE(is<Storing::Install>(storing.next(kStart)));
  CHECK(storing.failed({Errc::busy, "locked"}, kStart));
  CHECK(is<Storing::Rest>(storing.next(kStart)));
  CHECK(storing.next_wake() == kStart + 100ms);
  CHECK(is<Storing::Install>(storing.next(kStart + 100ms)));
}

TEST_CASE("any other error of the database is final", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  CHECK(!fail(storing, GENERATE(Errc::io, Errc::corrupt), kStart + 100ms));
  CHECK(is<Storing::Rest>(storing.next(kStart + 200ms)));
}

TEST_CASE("while the database's log is large it is written less often, and people are told", "[storing]") {
  Storing storing{Index{0}};
  apply(storing, 1);
  gather(storing, 1, kStart + 100ms);
  storing.written(true, kStart + 100ms);
  REQUIRE(is<Storing::Finish>(storing.next(kStart + 100ms)));
  storing.finished(kStart + 100ms);
  CHECK(notices(storing) == std::vector{What::large_log});
  apply(storing, 2, kStart + 100ms);
  CHECK(storing.next_wake() == kStart + 5100ms);
}

TEST_CASE("the database is far behind after a burst and while it cannot be written", "[storing]") {
  Storing storing(Index{0});
  apply(storing, 1);
  CHECK(!storing.far_behind());
  storing.add(entries(100, 1000));
  REQUIRE(is<Storing::Apply>(storing.next(kStart)));
  storing.applied(Index{101}, kStart);
  CHECK(storing.far_behind());
  gather(storing, 101, kStart + 1s);
  CHECK(storing.far_behind());
  finish(storing, kStart + 1s);
  apply(storing, 102, kStart + 1s);
  CHECK(!storing.far_behind());
  gather(storing, 102, kStart + 2s);
  REQUIRE(fail(storing, Errc::busy, kStart + 2s));
  CHECK(storing.far_behind());
}

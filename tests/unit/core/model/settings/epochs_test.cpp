// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/epochs.h"

#include <catch2/catch.hpp>

#include "tests/support/printers.h"

using core::Index;
using core::WallTime;
using core::model::Epochs;
using core::model::first_index_of_epoch;

TEST_CASE("an epoch begins above all that a lost cluster can have written", "[model][epochs]") {
  constexpr WallTime kNow{1'800'000'000'000'000'000}, kSecondLater{kNow.ns + 1'000'000'000};
  const auto first = first_index_of_epoch(Index{55}, kNow);
  CHECK(first == Index{1'800'000'000'000'000});
  SECTION("the same backup restored once more gives a higher one") {
    CHECK(first_index_of_epoch(Index{55}, kSecondLater).value - first.value == 1'000'000);
  }
  SECTION("also with a clock that is behind") { CHECK(first_index_of_epoch(first, WallTime{-1}) > first); }
}

TEST_CASE("indexes and entries of the log map to each other in every epoch", "[model][epochs]") {
  Epochs epochs;
  CHECK(epochs.entry_at(Index{7}) == Index{7});
  epochs.begin({Index{10}, Index{1000}, "a"});
  epochs.begin({Index{20}, Index{5000}, "b"});
  CHECK(epochs.index_of(Index{9}) == Index{9});
  CHECK(epochs.index_of(Index{12}) == Index{1002});
  CHECK(epochs.index_of(Index{20}) == Index{5000});
  for (Index entry; entry < Index{30}; entry = entry.next())
    CHECK(epochs.entry_at(epochs.index_of(entry)) == entry);
  // An index that a restore has skipped names the state before that restore.
  CHECK(epochs.entry_at(Index{500}) == Index{9});
  CHECK(epochs.entry_at(Index{4999}) == Index{19});
}

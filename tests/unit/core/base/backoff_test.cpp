// SPDX-License-Identifier: MPL-2.0
#include "core/base/backoff.h"

#include <catch2/catch.hpp>

using namespace core;

TEST_CASE("a backoff doubles up to its maximum, and begins again after a success", "[base]") {
  Backoff backoff(1s, 5s);
  for (const Duration delay : {1s, 2s, 4s, 5s, 5s}) CHECK(backoff.next() == delay);
  CHECK(backoff.failures() == 5);
  Rng rng(1);
  for (int i = 0; i < 100; ++i) {
    const auto delay = backoff.next(rng);
    CHECK((delay > 2500ms && delay <= 5s));
  }
  backoff.reset();
  CHECK(backoff.failures() == 0);
  CHECK(backoff.next() == 1s);
}

// SPDX-License-Identifier: MPL-2.0
#include "core/leader/paced_set.h"

#include <catch2/catch.hpp>

#include "core/model/view.h"

using namespace core;
using namespace core::leader;

TEST_CASE("a large subject is followed by a pause, and then by the others", "[leader][load]") {
  PacedSet<NodeId> set(1ms);
  const NodeId a{"a"}, b{"b"}, c{"c"};
  const Instant now{1h};
  for (const auto& key : {a, b, c}) set.insert(key);
  CHECK(set.take(now) == a);
  set.charge(PacedSet<NodeId>::kBurst + 500);
  set.insert(a);
  CHECK_FALSE(set.take(now));
  CHECK(set.next_deadline() == now + 500ms);
  for (const auto& key : {b, c, a}) CHECK(set.take(now + 500ms) == key);
  CHECK_FALSE(set.take(now + 500ms));
  CHECK_FALSE(set.next_deadline());
}

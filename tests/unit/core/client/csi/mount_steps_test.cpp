// SPDX-License-Identifier: MPL-2.0
#include "core/client/csi/mount_steps.h"

#include <catch2/catch.hpp>

using core::client::csi::MountRecord;
using core::client::csi::MountStep;
using core::client::csi::MountSteps;
using core::client::csi::to_text;

namespace {

MountSteps fresh() { return {{"a1"}, "data", "default", "vol"}; }

void claimed(MountSteps& steps, bool staged_first) {
  steps.record().plugin_id = "p";
  steps.record().external_id = "x";
  steps.record().use = "rw";
  steps.record().staged_first = staged_first;
}

// Does what is next, up to `most` steps or until nothing is left to do, and says what that was.
std::string walk(MountSteps& steps, bool staged_first = true, bool shared = false, int most = 99) {
  std::string out;
  while (most-- > 0) {
    const auto step = steps.next(shared);
    if (step == MountStep::none) break;
    if (step == MountStep::claim) claimed(steps, staged_first);
    steps.done(step);
    out += (out.empty() ? "" : " ") + std::string(to_text(step));
  }
  return out;
}

}  // namespace

TEST_CASE("A volume is noted before each thing that must be undone") {
  auto steps = fresh();
  CHECK(walk(steps) == "note claim note stage publish note");
  CHECK(steps.mounted());
  CHECK(steps.record().mounted);
  steps.give_up();
  CHECK(walk(steps) == "unpublish unstage release forget");
  CHECK(steps.gone());
}

TEST_CASE("A plugin that stages nothing is not asked to") {
  auto steps = fresh();
  CHECK(walk(steps, false) == "note claim note publish note");
  steps.give_up();
  CHECK(walk(steps, false) == "unpublish release forget");
}

TEST_CASE("What others have staged stays, and the last one to leave unstages it") {
  auto steps = fresh(), other = fresh();
  walk(steps);
  walk(other);
  CHECK(other.uses_staging());
  steps.give_up();
  CHECK(walk(steps, true, other.uses_staging()) == "unpublish release forget");
  CHECK_FALSE(steps.uses_staging());
  other.give_up();
  CHECK(walk(other, true, steps.uses_staging()) == "unpublish unstage release forget");
}

TEST_CASE("Whatever was begun is undone, and nothing else") {
  const char* const kUndone[] = {"forget",
                                 "release forget",
                                 "release forget",
                                 "unpublish unstage release forget",
                                 "unpublish unstage release forget",
                                 "unpublish unstage release forget",
                                 "unpublish unstage release forget"};
  for (int done = 0; done <= 6; ++done) {
    auto steps = fresh();
    walk(steps, true, false, done);
    steps.give_up();
    CHECK(walk(steps) == kUndone[done]);
  }
}

TEST_CASE("A restarted agent finds what is mounted and does the rest again") {
  auto before = fresh();
  walk(before);
  MountSteps there(before.record(), true);
  CHECK(there.mounted());
  CHECK(walk(there).empty());
  CHECK(there.uses_staging());
  MountSteps lost(before.record(), false);  // as after a power cut
  CHECK(walk(lost) == "claim note stage publish note");
  MountSteps over(before.record(), false);
  over.give_up();
  CHECK(walk(over) == "unpublish unstage release forget");
  MountSteps requested(fresh().record(), false);
  requested.give_up();
  CHECK(walk(requested) == "release forget");
}

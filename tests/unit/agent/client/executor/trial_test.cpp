// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/trial.h"

#include <catch2/catch.hpp>

#include "tests/support/skip.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

TEST_CASE("what was tried is read as it was written, and what was cut off counts as not working",
          "[executor][trial]") {
  const Trial trial{"", "the memory cgroup controller is not available", "",
                    "unshare: Operation not permitted", ""};
  const auto text = trial_text(trial);
  const auto read = parse_trial(text);
  CHECK(read.gather.empty());
  CHECK(read.limit == trial.limit);
  CHECK(read.isolate == trial.isolate);
  CHECK(read.confine.empty());
  CHECK(parse_trial(text.substr(0, text.size() - 1)).confine == "the isolation check could not be run");
  CHECK(!parse_trial("").gather.empty());
}

TEST_CASE("a host that is tried is left as it was", "[executor][trial]") {
  if (!is_root()) {
    test::skip("only root can give tasks anything");
    return;
  }
  Rig rig;
  const auto mounts = *posix::read_file("/proc/self/mountinfo");
  const auto& host = rig.launcher.host();
  INFO(host.gather << "|" << host.limit << "|" << host.mount << "|" << host.isolate);
  CHECK(host.gather != "the isolation check could not be run");
  CHECK(*posix::read_file("/proc/self/mountinfo") == mounts);
}

// SPDX-License-Identifier: MPL-2.0
// The one way for a test to say that it cannot run here. tests/main.cpp does not count such a test as passed,
// and in CI tests/run.sh fails unless tests/allowed_skips.txt lists it.
#pragma once

#include <cstdio>
#include <string>

namespace test {

// Set by tests/main.cpp for each test case.
struct CurrentTest {
  std::string name;
  bool skipped = false, failed = false;
};
inline CurrentTest current_test;

// Records that the test, or a part of it, does not run, and prints "skipped: TEST: REASON".
inline void skip(const std::string& reason) {
  current_test.skipped = true;
  const auto prefix = current_test.name.empty() ? "" : current_test.name + ": ";
  std::printf("skipped: %s%s\n", prefix.c_str(), reason.c_str());
  std::fflush(stdout);
}

}  // namespace test

// SPDX-License-Identifier: MPL-2.0
// Catch2's main for every test program. Ends with a line "failed: NAME: FIRST ASSERTION" for each test that
// did, and "N passed, N failed". A test that asserts nothing fails. A test that skips (tests/support/skip.h)
// is not counted as passed.
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "tests/support/skip.h"

namespace {

struct Counter : Catch::TestEventListenerBase {
  using Base = Catch::TestEventListenerBase;
  using Base::Base;
#if CATCH_VERSION_MAJOR >= 3
  void assertionEnded(const Catch::AssertionStats& stats) override { note(stats); }
#else
  bool assertionEnded(const Catch::AssertionStats& stats) override { return note(stats), true; }
#endif
  void note(const Catch::AssertionStats& stats) {
    constexpr std::size_t kShown = 400;
    const auto& result = stats.assertionResult;
    if (result.isOk() || !first_failure.empty()) return;
    test::current_test.failed = true;
    first_failure = std::string(result.getSourceInfo().file) + ":" +
                    std::to_string(result.getSourceInfo().line) + ": " + result.getExpandedExpression();
    for (const auto& info : stats.infoMessages) first_failure += "; " + info.message;
    first_failure.resize(std::min(first_failure.size(), kShown));
    std::replace(first_failure.begin(), first_failure.end(), '\n', ' ');
  }
  void testCaseStarting(const Catch::TestCaseInfo& info) override {
    Base::testCaseStarting(info);
    test::current_test = {.name = info.name, .skipped = false, .failed = false};
    first_failure.clear();
  }
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    const auto& name = test::current_test.name;
    if (stats.totals.testCases.failed != 0)
      failures.push_back(name + ": " + first_failure);
    else if (test::current_test.skipped)
      return;
    else if (stats.totals.assertions.total() == 0)
      failures.push_back(name + ": the test asserts nothing");
    else
      ++passed;
  }
  std::string first_failure;  // of the test that runs
  static inline std::size_t passed = 0;
  static inline std::vector<std::string> failures;
};

}  // namespace

CATCH_REGISTER_LISTENER(Counter)

int main(int argc, char** argv) {
  const int code = Catch::Session().run(argc, argv);
  for (const std::string& failure : Counter::failures) std::printf("failed: %s\n", failure.c_str());
  std::printf("%zu passed, %zu failed\n", Counter::passed, Counter::failures.size());
  return code == 0 && !Counter::failures.empty() ? 1 : code;
}

// SPDX-License-Identifier: MPL-2.0
// Catch2's main for every test program. Ends with a line "failed: NAME: FIRST ASSERTION" for each test that
// did, and "N passed, N failed".
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

namespace {

struct Counter : Catch::TestEventListenerBase {
  using Base = Catch::TestEventListenerBase;
  using Base::Base;
#if CATCH_VERSION_MAJOR >= 3
  void assertionEnded(const Catch::AssertionStats& stats) override { note(stats); }
  static const std::string& name_of(const Catch::TestCaseStats& stats) { return stats.testInfo->name; }
#else
  bool assertionEnded(const Catch::AssertionStats& stats) override { return note(stats), true; }
  static const std::string& name_of(const Catch::TestCaseStats& stats) { return stats.testInfo.name; }
#endif
  void note(const Catch::AssertionStats& stats) {
    constexpr std::size_t kShown = 400;
    const auto& result = stats.assertionResult;
    if (result.isOk() || !first_failure.empty()) return;
    first_failure = std::string(result.getSourceInfo().file) + ":" +
                    std::to_string(result.getSourceInfo().line) + ": " + result.getExpandedExpression();
    for (const auto& info : stats.infoMessages) first_failure += "; " + info.message;
    first_failure.resize(std::min(first_failure.size(), kShown));
    std::replace(first_failure.begin(), first_failure.end(), '\n', ' ');
  }
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    if (stats.totals.testCases.failed != 0) names.push_back(name_of(stats) + ": " + first_failure);
    first_failure.clear();
  }
  void testRunEnded(const Catch::TestRunStats& stats) override {
    passed = stats.totals.testCases.passed + stats.totals.testCases.failedButOk;
    failed = stats.totals.testCases.failed;
  }
  std::string first_failure;  // of the test that runs
  static inline std::size_t passed = 0;
  static inline std::size_t failed = 0;
  static inline std::vector<std::string> names;  // of those that failed
};

}  // namespace

CATCH_REGISTER_LISTENER(Counter)

int main(int argc, char** argv) {
  const int code = Catch::Session().run(argc, argv);
  for (const std::string& name : Counter::names) std::printf("failed: %s\n", name.c_str());
  std::printf("%zu passed, %zu failed\n", Counter::passed, Counter::failed);
  return code;
}

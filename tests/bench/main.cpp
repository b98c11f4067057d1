// SPDX-License-Identifier: MPL-2.0
// Catch2's main with benchmarking. Also appends the results to the file named by BENCH_TABLE, in the format
// described in table.h, with the mean and its confidence interval that Catch2 prints.
#define CATCH_CONFIG_RUNNER
#define CATCH_CONFIG_ENABLE_BENCHMARKING
#include <catch2/catch.hpp>

#include <cstdlib>
#include <fstream>

namespace {

struct TableListener : Catch::TestEventListenerBase {
  using Base = Catch::TestEventListenerBase;
  using Base::Base;
  void benchmarkEnded(const Catch::BenchmarkStats<>& measured) override {
    const char* path = std::getenv("BENCH_TABLE");
    if (path == nullptr) return;
    const auto micros = [](auto nanoseconds) { return nanoseconds.count() / 1000; };
    std::ofstream(path, std::ios::app)
        << measured.info.name << "\tus\t" << micros(measured.mean.point) << '\t'
        << micros(measured.mean.lower_bound) << '\t' << micros(measured.mean.upper_bound) << '\n';
  }
};

}  // namespace

CATCH_REGISTER_LISTENER(TableListener)

int main(int argc, char** argv) { return Catch::Session().run(argc, argv); }

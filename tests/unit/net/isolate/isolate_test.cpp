// SPDX-License-Identifier: MPL-2.0
#include "net/isolate/isolate.h"

#include <fcntl.h>
#include <unistd.h>

#include <catch2/catch.hpp>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <mutex>

#include "net/isolate/pool.h"
#include "tests/support/skip.h"
#include "tests/support/test_loop.h"

using namespace net::isolate;
using namespace std::chrono_literals;
using Catch::Contains;
using core::Errc;

namespace {

Limits roomy() {
  return {.what = "the work", .processor_time = 20s, .elapsed_time = 20s, .memory_bytes = 64 << 20};
}

Output wait_forever(const Service&) {
  for (;;) ::pause();
}

Output quick(const Service&) { return std::string("done"); }

core::Error error_of(const Output& output) {
  REQUIRE(!output.ok());
  return output.error();
}

// qemu-user ignores limits of memory, runs vfork as fork, and adds its own words to a crash.
bool emulated() {
  if (std::getenv("EMULATOR") == nullptr) return false;
  test::skip("an emulator does not keep the limits of child processes");
  return true;
}

}  // namespace

TEST_CASE("a fork reads its parent's memory, and returns values and errors", "[isolate]") {
  std::string text(3'000'000, 'x');
  const auto copied = run_forked(roomy(), [&](const Service&) -> Output { return text += "y"; });
  CHECK((copied.value() == text + "y"));
  const core::Error refusal{Errc::denied, "no"};
  CHECK(error_of(run_forked(roomy(), [&](const Service&) -> Output { return refusal; })) == refusal);
}

TEST_CASE("a fork that has inherited a held lock is repeated", "[isolate]") {
  if (emulated()) return;
  std::mutex mutex;
  std::unique_lock held(mutex);
  int forks = 0;
  const auto output = run_forked(
      roomy(),
      [&](const Service& parent) -> Output {
        auto answer = parent("");
        const std::lock_guard lock(mutex);
        return answer;
      },
      [&](const std::string&) -> Output {
        if (++forks == 2) held.unlock();
        return std::to_string(forks);
      });
  CHECK(output.value() == "3");
}

TEST_CASE("forks are not repeated beyond the elapsed time", "[isolate]") {
  std::mutex mutex;
  const std::lock_guard held(mutex);
  auto limits = roomy();
  limits.elapsed_time = 100ms;
  const auto output = run_forked(limits, [&](const Service& parent) {
    const std::lock_guard lock(mutex);
    return quick(parent);
  });
  CHECK(error_of(output).code == Errc::timeout);
}

TEST_CASE("a child has no descriptors of its parent, which reads for it", "[isolate]") {
  const int fd = ::open("/dev/null", O_RDONLY);
  const auto output = run_forked(
      roomy(),
      [fd](const Service& parent) -> Output {
        if (::fcntl(fd, F_GETFD) != -1) return core::invalid("the descriptor is open");
        return parent("a").value() + parent("missing").error().detail;
      },
      [](const std::string& name) {
        return name == "a" ? Output(std::string("A, ")) : core::invalid("no " + name);
      });
  ::close(fd);
  CHECK(output.value() == "A, no missing");
}

TEST_CASE("each limit ends a computation that never looks at it", "[isolate]") {
  if (emulated()) return;
  auto limits = roomy();
  SECTION("processor time") {
    limits.processor_time = 10ms;
    const auto spin = [](const Service&) -> Output {
      for (volatile unsigned i = 0;;) i = i + 1;
    };
    CHECK(error_of(run_forked(limits, spin)) ==
          core::invalid("the work exceeded its limit of 10ms of processor time"));
  }
  SECTION("memory") {
    const auto grow = [](const Service&) -> Output { return std::string(1 << 30, 'x'); };
    CHECK(error_of(run_forked(limits, grow)) ==
          core::invalid("the work exceeded its limit of 64 MiB of memory"));
  }
  SECTION("elapsed time") {
    limits.elapsed_time = 30ms;
    CHECK(error_of(run_forked(limits, wait_forever)) ==
          core::Error{Errc::timeout, "the work did not end within 30ms"});
  }
  SECTION("nobody waits any more") {
    limits.abandoned = [polls = 0]() mutable { return ++polls > 2; };
    CHECK(error_of(run_forked(limits, wait_forever)).code == Errc::unavailable);
  }
}

TEST_CASE("a child that crashes or cannot start is an error of its computation", "[isolate]") {
  if (emulated()) return;
  const auto crash = [](const Service&) -> Output { return std::to_string(::raise(SIGSEGV)); };
  CHECK(error_of(run_forked(roomy(), crash)).detail == "the process for the work ended with signal 11");
  CHECK_THAT(error_of(run_spawned(roomy(), "/no/such/program", "f", {})).detail,
             Contains("cannot start a process for the work"));
  CHECK_THAT(error_of(run_spawned(roomy(), "/bin/false", "f", {"a"})).detail, Contains("exit status 1"));
}

TEST_CASE("a pool runs computations side by side, refuses more than it holds, and ends them", "[isolate]") {
  support::TestLoop t;
  Pool pool(t.loop, {.name = "test", .holds = "tests", .running_max = 2, .waiting_max = 1});
  auto endless = roomy();
  endless.elapsed_time = 1h;
  const auto never = [](const Output&) { FAIL("an endless computation has ended"); };
  pool.fork(endless, wait_forever, never);
  pool.fork(roomy(), quick, [&](const Output& output) {
    CHECK(output.ok());
    t.stop();
  });
  t.run();
  pool.fork(endless, wait_forever, never);
  pool.fork(endless, wait_forever, never);
  core::Error refusal;
  pool.fork(roomy(), quick, [&](const Output& output) { refusal = error_of(output); });
  CHECK(refusal == core::Error{Errc::busy, "too many tests are waiting: the limit is 3; try again later"});
}

// SPDX-License-Identifier: MPL-2.0
#include "net/uv/processes/child.h"

#include <fcntl.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <csignal>
#include <thread>

namespace {

using net::uv::Child;
using net::uv::ProcessExit;
using namespace std::chrono_literals;

Child shell(const std::string& script, Child::Own own = Child::Own::nothing, int death_signal = 0) {
  return Child::start(
             {{"sh", "-c", script}, {}, {Child::kNull, Child::kOutput, Child::kOutput}, own, death_signal})
      .value();
}

}  // namespace

TEST_CASE("a child gives its output and its exit", "[child]") {
  auto child = shell("cat; echo out; echo err >&2; exit 3");
  CHECK(child.read_all().value() == "out\nerr\n");
  CHECK(child.wait() == ProcessExit{3, 0});
  CHECK(child.kill() == ProcessExit{3, 0});
  CHECK_FALSE(child.runs());
}

TEST_CASE("a child has only the environment that it is given", "[child]") {
  auto child = Child::start({{"env"}, std::vector<std::string>{"A=1"}, {Child::kNull, Child::kOutput}});
  CHECK(child.value().read_all().value() == "A=1\n");
}

TEST_CASE("a descriptor reaches a child although another takes its number", "[child]") {
  const net::uv::Descriptor zeros(::open("/dev/zero", O_RDONLY | O_CLOEXEC));
  std::vector stdio(static_cast<std::size_t>(zeros.number()) + 2, Child::kOutput);
  stdio.back() = zeros.number();
  auto child = Child::start({{"readlink", "/proc/self/fd/" + std::to_string(zeros.number() + 1)}, {}, stdio});
  CHECK(child.value().read_all().value() == "/dev/zero\n");
}

TEST_CASE("a child is killed with its group", "[child]") {
  auto child = shell("tail -f /dev/null & echo started; wait", Child::Own::group);
  CHECK(child.read().value() == "started\n");
  CHECK(child.read(1ms).error().code == core::Errc::timeout);
  CHECK(child.runs());
  CHECK(child.kill() == ProcessExit{0, SIGKILL});
  CHECK(child.read_all(1min).ok());
}

TEST_CASE("a child gets its signal when the thread that started it ends", "[child]") {
  Child child;
  std::thread([&] {
    child = shell("echo started; exec tail -f /dev/null", Child::Own::nothing, SIGTERM);
    (void)child.read();
  }).join();
  REQUIRE(child.read_all(1min).ok());
  CHECK(child.wait() == ProcessExit{0, SIGTERM});
}

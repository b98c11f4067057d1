// SPDX-License-Identifier: MPL-2.0
#include "agent/process/service_manager.h"

#include <catch2/catch.hpp>

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>
#include <map>

#include "net/uv/pipe.h"
#include "tests/support/temp_dir.h"

using namespace std::chrono_literals;

namespace {

agent::ServiceManager manager(const std::map<std::string, std::string>& environment) {
  return agent::ServiceManager([&](const char* name) {
    const auto it = environment.find(name);
    return it == environment.end() ? nullptr : it->second.c_str();
  });
}

// A service manager's end: `name` begins with "/" or "@".
struct Listener {
  net::uv::Descriptor socket{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  explicit Listener(const std::string& name) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path, name.data(), name.size());
    if (name[0] == '@') address.sun_path[0] = '\0';
    const auto size = offsetof(sockaddr_un, sun_path) + name.size();
    REQUIRE(::bind(socket.number(), reinterpret_cast<sockaddr*>(&address), static_cast<socklen_t>(size)) ==
            0);
  }
  std::string heard() {
    char text[512];
    const auto n = ::recv(socket.number(), text, sizeof text, 0);
    return n < 0 ? "nothing" : std::string(text, static_cast<std::size_t>(n));
  }
};

}  // namespace

TEST_CASE("a service manager hears of each step, over a path or an abstract name", "[agent][service]") {
  test::TempDir dir;
  const auto name = GENERATE(true, false) ? dir / "notify" : "@nomad-test-" + std::to_string(::getpid());
  Listener listener(name);
  const auto told = manager({{"NOTIFY_SOCKET", name}});
  told.ready();
  CHECK(listener.heard() == "READY=1\nSTATUS=");
  told.reloading(2s);
  CHECK(listener.heard() == "RELOADING=1\nMONOTONIC_USEC=2000000");
  told.stopping();
  CHECK(listener.heard() == "STOPPING=1");
  told.alive();
  CHECK(listener.heard() == "WATCHDOG=1");
  CHECK(listener.heard() == "nothing");
}

TEST_CASE("without a service manager nothing is sent, and a wrong name is harmless", "[agent][service]") {
  const auto name =
      GENERATE(as<std::string>(), "", "relative", "/no/such/socket", "vsock:2:1234", std::string(200, '/'));
  manager({{"NOTIFY_SOCKET", name}}).ready();
  CHECK_FALSE(manager({}).alive_every());
}

TEST_CASE("signs of life are shown twice as often as they are asked for, by who is asked",
          "[agent][service]") {
  const auto us = std::to_string(::getpid());
  CHECK(manager({{"WATCHDOG_USEC", "30000000"}}).alive_every() == 15s);
  CHECK(manager({{"WATCHDOG_USEC", "30000000"}, {"WATCHDOG_PID", us}}).alive_every() == 15s);
  CHECK_FALSE(manager({{"WATCHDOG_USEC", "30000000"}, {"WATCHDOG_PID", "1"}}).alive_every());
  CHECK_FALSE(manager({{"WATCHDOG_USEC", "soon"}}).alive_every());
}

TEST_CASE("a service's main process knows that it is one, and a shell's child that it is not",
          "[agent][service]") {
  CHECK(manager({{"INVOCATION_ID", "x"}, {"SYSTEMD_EXEC_PID", std::to_string(::getpid())}}).started_us());
  CHECK_FALSE(manager({{"INVOCATION_ID", "x"}, {"SYSTEMD_EXEC_PID", "1"}}).started_us());
  CHECK_FALSE(manager({}).started_us());
}

TEST_CASE("the journal is told from a file by what the service manager says of it", "[agent][service]") {
  struct stat info {};
  REQUIRE(::fstat(STDOUT_FILENO, &info) == 0);
  const auto journal = std::to_string(info.st_dev) + ":" + std::to_string(info.st_ino);
  CHECK(manager({{"JOURNAL_STREAM", journal}}).keeps_log_of(STDOUT_FILENO));
  CHECK_FALSE(manager({{"JOURNAL_STREAM", "0:1"}}).keeps_log_of(STDOUT_FILENO));
  CHECK_FALSE(manager({}).keeps_log_of(STDOUT_FILENO));
}

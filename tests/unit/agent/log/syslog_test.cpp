// SPDX-License-Identifier: MPL-2.0
#include "agent/log/syslog.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <catch2/catch.hpp>

#include <cstring>

using agent::Syslog;

namespace {

class Daemon {  // listens where syslogd would
 public:
  explicit Daemon(const std::string& path)
      : path_(path), socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::strcpy(address.sun_path, path.c_str());
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  }
  ~Daemon() {
    ::close(socket_);
    ::unlink(path_.c_str());
  }
  std::string heard() const {
    char text[1024];
    const auto size = ::recv(socket_, text, sizeof text, 0);
    return size < 0 ? "" : std::string(text, static_cast<std::size_t>(size));
  }

 private:
  std::string path_;
  int socket_;
};

std::string own_path() { return "/tmp/syslog-test-" + std::to_string(::getpid()); }

}  // namespace

TEST_CASE("a line reaches syslog with its facility and severity", "[agent][log]") {
  const auto path = own_path();
  const Daemon daemon(path);
  const auto syslog = Syslog::open("local3", path.c_str());
  REQUIRE(syslog.ok());
  (*syslog)->write(core::Level::warn, "server: no leader", "Dec  8 07:05:00");
  CHECK(daemon.heard() ==
        "<156>Dec  8 07:05:00 nomad[" + std::to_string(::getpid()) + "]: server: no leader");
  (*syslog)->write(core::Level::debug, "x", "Dec  8 07:05:00");
  CHECK(daemon.heard().find("<159>") == 0);
}

TEST_CASE("a syslog daemon that was restarted is found again", "[agent][log]") {
  const auto path = own_path();
  auto first = std::make_unique<Daemon>(path);
  const auto syslog = Syslog::open("DAEMON", path.c_str());
  REQUIRE(syslog.ok());
  first.reset();
  (*syslog)->write(core::Level::info, "lost", "Dec  8 07:05:00");
  const Daemon second(path);
  (*syslog)->write(core::Level::info, "heard", "Dec  8 07:05:01");
  CHECK(second.heard().ends_with("heard"));
}

TEST_CASE("a host without syslog says so", "[agent][log]") {
  const auto syslog = Syslog::open("LOCAL0", "/tmp/no-such-socket");
  REQUIRE_FALSE(syslog.ok());
  CHECK(syslog.error().detail ==
        "no syslog daemon listens at /tmp/no-such-socket: No such file or directory");
}

// SPDX-License-Identifier: MPL-2.0
// An agent as a systemd service.
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

// Sets an environment variable during its lifetime; agents started meanwhile inherit it.
struct Variable {
  const char* name;
  Variable(const char* n, const std::string& value) : name(n) { ::setenv(n, value.c_str(), 1); }
  ~Variable() { ::unsetenv(name); }
};

// The service manager's side of NOTIFY_SOCKET, an abstract unix socket.
class Manager {
 public:
  Manager()
      : name_("nomad-service-test-" + std::to_string(::getpid())),
        socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path + 1, name_.data(), name_.size());
    const auto size = offsetof(sockaddr_un, sun_path) + 1 + name_.size();
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), static_cast<socklen_t>(size)) == 0);
  }
  ~Manager() { ::close(socket_); }
  std::string address() const { return "@" + name_; }
  // Waits for a message with this beginning.
  bool hears(std::string_view beginning) const {
    return await([&] {
      char text[512];
      for (ssize_t n = 0; (n = ::recv(socket_, text, sizeof text, 0)) > 0;)
        if (std::string_view(text, static_cast<std::size_t>(n)).starts_with(beginning)) return true;
      return false;
    });
  }

 private:
  std::string name_;
  int socket_;
};

}  // namespace

TEST_CASE("a service manager is told when an agent is ready, reloads and stops", "[integration][service]") {
  Manager manager;
  const Variable notify("NOTIFY_SOCKET", manager.address());
  const Variable watchdog("WATCHDOG_USEC", "400000");
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(manager.hears("READY=1"));
  CHECK(agent.get("/v1/agent/self").status == 200);  // at once: it has reported READY
  CHECK(manager.hears("WATCHDOG=1"));
  CHECK(manager.hears("WATCHDOG=1"));
  agent.signal(SIGHUP);
  CHECK(manager.hears("RELOADING=1\nMONOTONIC_USEC="));
  CHECK(manager.hears("READY=1"));
  agent.signal(SIGTERM);
  CHECK(manager.hears("STOPPING=1"));
  CHECK(agent.wait() == 0);
}

TEST_CASE("a task sees neither the agent's credentials nor its service manager", "[integration][service]") {
  const Variable credential("CONSUL_HTTP_AUTH", "agent:password");
  const Variable other("MY_DATABASE_PASSWORD", "hush");
  const Variable invocation("INVOCATION_ID", "4711");
  const Variable wanted("COLOUR", "blue");
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  REQUIRE(agent.put("/v1/jobs", api_job("look", "env; echo all; exec sleep 100000")).status == 200);
  std::string seen;
  REQUIRE(await([&] {
    seen = agent.cli({"alloc", "logs", "-job", "look"}).out;
    return seen.ends_with("all\n");
  }));
  CHECK(seen.find("COLOUR=blue") != std::string::npos);
  for (const char* hidden : {"CONSUL_HTTP_AUTH", "hush", "INVOCATION_ID"}) {
    CAPTURE(hidden, seen);
    CHECK(seen.find(hidden) == std::string::npos);
  }
}

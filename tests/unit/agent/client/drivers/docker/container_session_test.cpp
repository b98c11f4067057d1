// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container_session.h"

#include <spawn.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <list>

#include "net/uv/unix_socket.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using agent::client::docker::ContainerSession;
using agent::client::docker::Engine;

TEST_CASE("a command that the engine starts after its session has ended is killed", "[driver][docker]") {
  const auto before_start = GENERATE(as<std::string>{}, R"({"Running":false,"ExitCode":null,"Pid":0})",
                                     R"({"Running":true,"ExitCode":null,"Pid":0})",
                                     R"({"Running":false,"ExitCode":0,"Pid":0,"CanRemove":true})");
  std::string program = "sleep", seconds = "60";
  const std::array<char*, 3> words{program.data(), seconds.data(), nullptr};
  pid_t command = 0;
  const auto usual = ::signal(SIGINT, SIG_IGN);  // the command inherits this
  REQUIRE(::posix_spawnp(&command, program.c_str(), nullptr, nullptr, words.data(), nullptr) == 0);
  ::signal(SIGINT, usual);

  const test::TempDir directory;
  support::TestLoop t;
  Engine engine(t.loop, agent::client::docker::parse_endpoint(directory / "engine.sock").value());
  std::optional<ContainerSession> session;
  std::list<net::uv::Stream> connections;
  int looks = 0;
  const auto serve = [&](net::uv::Stream& connection, core::ByteView request) {
    const auto answer = [&](const std::string& body) {
      connection.write("HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
                       body);
    };
    if (request.starts_with("POST /containers/")) answer(R"({"Id":"one"})");
    if (request.starts_with("POST /exec/one/start")) session.reset();
    if (!request.starts_with("GET /exec/one/json")) return;
    if (++looks < 300) return answer(before_start);
    answer(R"({"Running":true,"Pid":)" + std::to_string(command) + "}");
  };
  const auto listener =
      net::uv::UnixListener::listen(t.loop, directory / "engine.sock", [&](net::uv::Stream stream) {
        auto& connection = connections.emplace_back(std::move(stream));
        connection.read([&serve, &connection](core::ByteView request) { serve(connection, request); },
                        [](const core::Status&) {});
      });
  REQUIRE(listener.ok());
  // The control group of every process has a slash in its name.
  session.emplace(t.loop, engine, ContainerSession::Options{.container = "/", .words = {"sleep"}},
                  agent::client::SessionOutlets{});

  int status = 0;
  net::uv::Timer poll(t.loop, [&] {
    if (::waitpid(command, &status, WNOHANG) == command) return t.stop();
    poll.arm(t.loop.now() + std::chrono::milliseconds(5));
  });
  poll.arm(t.loop.now());
  t.run();
  CHECK(WTERMSIG(status) == SIGKILL);
}

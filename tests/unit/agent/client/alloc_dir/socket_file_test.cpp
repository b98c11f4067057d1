// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/socket_file.h"

#include <catch2/catch.hpp>

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <string>

#include "net/http/client/client.h"
#include "net/http/server/server.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using agent::client::Owner;
using agent::client::SocketFile;

namespace {

const Owner kForAll{.mode = 0666, .uid = {}, .gid = {}};

unsigned mode_of(const std::string& path) {
  struct stat info {};
  return ::lstat(path.c_str(), &info) == 0 ? info.st_mode & (S_IFMT | 0777) : 0;
}

}  // namespace

TEST_CASE("HTTP is spoken through a socket whose path is longer than the kernel takes", "[client][socket]") {
  support::TestLoop t;
  const test::TempDir dir;
  const auto deep = dir / std::string(100, 'a') + "/" + std::string(100, 'b');
  REQUIRE(std::filesystem::create_directories(deep));
  std::string from;
  net::http::Server server(t.loop, [&](net::http::Request request, net::http::Responder responder) {
    from = request.peer.ip;
    responder.send(net::http::Response::text(200, request.path));
  });
  {
    const auto socket = SocketFile::open(
        t.loop, {deep, "."}, "api.sock", kForAll,
        [&](net::uv::Stream stream) { server.serve(std::move(stream), {.ip = "a task", .port = 0}); });
    REQUIRE(socket.ok());
    CHECK(mode_of(deep + "/api.sock") == (S_IFSOCK | 0666));
    net::http::Client client(t.loop);
    std::optional<net::http::Response> answer;
    client.send({.host = deep + "/api.sock", .port = 0}, {.target = "/v1/jobs"},
                [&](core::Result<net::http::Response> result) {
                  REQUIRE(result.ok());
                  answer.emplace(std::move(*result));
                  t.stop();
                });
    t.run();
    CHECK(answer->body.text() == "/v1/jobs");
    CHECK(from == "a task");
  }
  CHECK(std::filesystem::is_empty(deep));
}

TEST_CASE("a socket replaces what an earlier agent or a task has left, and follows no link",
          "[client][socket]") {
  support::TestLoop t;
  const test::TempDir dir;
  const auto precious = dir / "precious";
  REQUIRE(::mknod(precious.c_str(), S_IFREG | 0600, 0) == 0);
  REQUIRE(::symlink(precious.c_str(), (dir / "api.sock").c_str()) == 0);
  const auto open = [&] {
    return SocketFile::open(t.loop, {dir.path(), "."}, "api.sock", kForAll, [](const net::uv::Stream&) {});
  };
  const auto socket = open();
  REQUIRE(socket.ok());
  CHECK(mode_of(dir / "api.sock") == (S_IFSOCK | 0666));
  CHECK(mode_of(precious) == (S_IFREG | 0600));
  REQUIRE(std::filesystem::remove(dir / "api.sock"));
  REQUIRE(std::filesystem::create_directory(dir / "api.sock"));
  CHECK_FALSE(open().ok());
}

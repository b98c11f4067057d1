// SPDX-License-Identifier: MPL-2.0
// Many connections at once.
#include <sys/resource.h>

#include <algorithm>
#include <vector>

#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/sockets.h"

using namespace integration;

namespace {

constexpr std::size_t kCrowd = 1500;  // more than a worker thread's queue holds
constexpr const char* kServer =
    "limits {\n  http_max_conns_per_client = 0\n}\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\n";

// Sets this process's soft limit on open files, which the agents inherit, and restores it at the end.
class OpenFiles {
 public:
  explicit OpenFiles(rlim_t soft) {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    set(soft);
  }
  ~OpenFiles() { ::setrlimit(RLIMIT_NOFILE, &before_); }
  void set(rlim_t soft) const {
    rlimit limit = before_;
    limit.rlim_cur = std::min(soft, limit.rlim_max);
    ::setrlimit(RLIMIT_NOFILE, &limit);
  }

 private:
  rlimit before_{};
};

}  // namespace

TEST_CASE("all queries that one change wakes are answered, with the usual soft limit of open files",
          "[integration][crowd]") {
  Directory data;
  OpenFiles files(1024);
  Agent agent({.arguments = {}, .config = kServer, .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 2; }));
  files.set(RLIM_INFINITY);
  REQUIRE(agent.put("/v1/jobs", api_job("first", "sleep 600")).status == 200);
  const auto index = std::to_string(agent.get("/v1/jobs").index);
  std::vector<Socket> waiting;
  for (std::size_t i = 0; i < kCrowd; ++i) {
    waiting.emplace_back(agent.ports().http);
    REQUIRE(waiting.back().send("GET /v1/jobs?index=" + index + "&wait=30s HTTP/1.1\r\nHost: a\r\n\r\n"));
  }
  REQUIRE(agent.put("/v1/jobs", api_job("second", "sleep 600")).status == 200);
  std::size_t answered = 0;
  for (auto& socket : waiting) answered += socket.read_until("\r\n").starts_with("HTTP/1.1 200");
  CHECK(answered == kCrowd);
}

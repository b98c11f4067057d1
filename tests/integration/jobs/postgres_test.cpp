// SPDX-License-Identifier: MPL-2.0
// A real PostgreSQL on a single-writer volume, under a stream of inserts: no acknowledged row is lost when
// its job is updated, moved or restarted.
#include <catch2/catch.hpp>

#include <sys/stat.h>

#include <filesystem>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

Ran ask_postgres(int port, const std::string& statement) {
  return run({postgres_programs() + "/psql", "-XAtq", "-h", "127.0.0.1", "-p", std::to_string(port), "-U",
              "postgres", "-c", statement},
             {"PGCONNECT_TIMEOUT=5"});
}

// Inserts the numbers from 1 on, each in a transaction of its own, and remembers which were acknowledged.
class Inserts {
 public:
  explicit Inserts(int port)
      : thread_([this, port](const std::stop_token& stop) {
          for (int row = 1; !stop.stop_requested(); ++row) {
            if (ask_postgres(port, "INSERT INTO t VALUES (" + std::to_string(row) + ")").code != 0) continue;
            const std::lock_guard lock(mutex_);
            acknowledged_.insert(row);
          }
        }) {}

  // Waits until some more rows are acknowledged.
  bool go_on() {
    const auto before = count();
    return await([&] { return count() >= before + 3; }, std::chrono::seconds(60));
  }

  std::set<int> end() {
    thread_.request_stop();
    thread_.join();
    return acknowledged_;
  }

 private:
  std::size_t count() {
    const std::lock_guard lock(mutex_);
    return acknowledged_.size();
  }

  std::mutex mutex_;
  std::set<int> acknowledged_;
  std::jthread thread_;
};

// Each task has a PID namespace of its own, so PostgreSQL's lock file cannot tell a second server that the
// first still runs. The directory `busy` can: it exists from a server's start to its end.
std::string postgres_job(int port, const std::string& version) {
  const auto bin = postgres_programs();
  const auto script = "mkdir /data/busy || echo " + version + " >>/data/overlaps; test -e /data/db || " +
                      bin + "/initdb -N -A trust -U postgres --locale=C /data/db; " + bin +
                      "/postgres -D /data/db -h 127.0.0.1 -k '' -p " + std::to_string(port) +
                      " -c shared_buffers=2MB -c dynamic_shared_memory_type=mmap & "
                      "trap \"kill -INT $!\" INT; wait; wait; rmdir /data/busy";
  auto task = shell_task("db", "exec", script,
                         "shutdown_delay = \"1s\"\nkill_timeout = \"30s\"\n"
                         "volume_mount {\n  volume = \"data\"\n  destination = \"/data\"\n}");
  task.replace(task.find("memory = 32"), 11, "memory = 256");
  return group_job("db", "service",
                   "update { min_healthy_time = \"10ms\" }\nmigrate { min_healthy_time = \"10ms\" }\n"
                   "network {\n  port \"db\" { static = " +
                       std::to_string(port) +
                       " }\n}\n"
                       "volume \"data\" {\n  type = \"host\"\n  source = \"data\"\n"
                       "  access_mode = \"single-node-single-writer\"\n}\n" +
                       task);
}

}  // namespace

TEST_CASE("PostgreSQL loses no acknowledged row when it is updated, drained and restarted",
          "[integration][tasks]") {
  if (skipped(without_postgres())) return;
  const Directory storage;  // both nodes have it, as they would a network file system
  const auto data = storage.path() + "/data";
  std::filesystem::create_directory(data);
  REQUIRE(::chmod(data.c_str(), 0777) == 0);
  const auto volume = "host_volume \"data\" { path = \"" + data + "\" }";
  DevNode first(volume);
  auto& agent = first.agent;
  if (skipped(isolation_missing(agent))) return;
  const int port = free_ports().http;

  run_job(agent, postgres_job(port, "one"));
  const bool up = await([&] { return ask_postgres(port, "CREATE TABLE t (n integer)").code == 0; },
                        std::chrono::seconds(90));
  INFO(alloc_status(agent, "db") + agent.cli({"alloc", "logs", "-stderr", newest_alloc(agent, "db")}).out);
  REQUIRE(up);
  Inserts inserts(port);
  REQUIRE(inserts.go_on());
  const auto replaced_by = [&](const std::function<void()>& change) {
    const auto old = newest_alloc(agent, "db");
    change();
    REQUIRE(await([&] { return newest_alloc(agent, "db") != old; }));
    REQUIRE(reaches(agent, "db", "running"));
    CHECK_THAT(alloc_status(agent, "db"), Contains("Waiting for allocation " + old));
    REQUIRE(inserts.go_on());
  };

  replaced_by([&] { run_job(agent, postgres_job(port, "two")); });
  replaced_by([&] { REQUIRE(agent.cli({"alloc", "stop", "-detach", newest_alloc(agent, "db")}).code == 0); });

  REQUIRE(agent.cli({"alloc", "restart", newest_alloc(agent, "db")}).code == 0);
  first.crash();
  REQUIRE(await([&] { return alloc_status(agent, "db").find("Total Restarts = 1") != std::string::npos; }));
  REQUIRE(inserts.go_on());

  ExtraClient second(first, volume);
  replaced_by([&] {
    REQUIRE(agent.cli({"node", "drain", "-enable", "-yes", "-detach", node_id_of(agent)}).code == 0);
  });

  auto missing = inserts.end();
  const auto rows = ask_postgres(port, "SELECT n FROM t");
  REQUIRE(rows.code == 0);
  std::istringstream lines(rows.out);
  for (int row = 0; lines >> row;) missing.erase(row);
  CHECK(missing.empty());
  CHECK(text_of_file(data + "/overlaps") == "");
  REQUIRE(agent.cli({"job", "stop", "-no-shutdown-delay", "db"}).code == 0);
  CHECK(reaches(agent, "db", "complete"));
}

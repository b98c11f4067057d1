// SPDX-License-Identifier: MPL-2.0
// A user has opened one of the agent's databases in a shell, with a transaction that is not finished.
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <future>

#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

class LockedDatabase {
 public:
  explicit LockedDatabase(const std::string& path)
      : shell_(::popen(("sqlite3 '" + path + "' >/dev/null").c_str(), "we")) {
    REQUIRE(shell_ != nullptr);
    say(".timeout 10000\nBEGIN IMMEDIATE;\n");
    REQUIRE(await([&] {
      return run({"sqlite3", path, "BEGIN IMMEDIATE; ROLLBACK"}).err.find("locked") != std::string::npos;
    }));
  }
  ~LockedDatabase() {
    say("ROLLBACK;\n");
    ::pclose(shell_);
  }

 private:
  void say(const char* text) {
    std::fputs(text, shell_);
    std::fflush(shell_);
  }
  std::FILE* shell_;
};

Agent::Options dev(const Directory& data) {
  return {.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}};
}

// Sends a request while the client's database is locked, and kills the agent as soon as it has answered.
// Returns what the client has stored then.
std::string stored_at_answer(Agent& agent, const Directory& data, const std::string& target) {
  std::future<Ran> answer;
  {
    LockedDatabase locked(data.path() + "/client/state.db");
    answer = std::async(std::launch::async, [&] {
      return agent.cli({"operator", "api", "-X", "PUT", target});
    });
    CHECK(agent.says("another program has the client's state locked"));
    CHECK(answer.wait_for(std::chrono::seconds(0)) == std::future_status::timeout);
  }
  CHECK(answer.get().code == 0);
  agent.signal(SIGKILL);
  agent.wait();
  const auto stored = run(nomad({"operator", "client-state", data.path()}));
  REQUIRE(stored.code == 0);
  return stored.out;
}

}  // namespace

TEST_CASE("while a shell has the state database locked the server goes on, and says so",
          "[integration][locked]") {
  Directory data;
  Agent agent(dev(data));
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  {
    LockedDatabase locked(data.path() + "/server/state.db");
    REQUIRE(agent.put("/v1/jobs", api_job("meanwhile", "exit 0")).status == 200);
    CHECK(agent.says("another program has the state database locked"));
    CHECK(agent.put("/v1/jobs", api_job("later", "exit 0")).status == 200);
    CHECK(agent.get("/v1/jobs").body.find("\"later\"") != std::string::npos);
    const auto versions = agent.get("/v1/job/later/versions");  // only the database has them
    CHECK(versions.status == 500);
    CHECK(versions.body.find("locked") != std::string::npos);
    CHECK(agent.get("/v1/job/later/versions?stale").status == 404);
  }
  CHECK(agent.says("the state database is free again"));
  for (const auto* job : {"meanwhile", "later"})
    CHECK(await([&] { return client_status(agent, job) == "complete"; }));
}

TEST_CASE("while a shell has the client's database locked its tasks wait, and then run",
          "[integration][locked]") {
  Directory data;
  Agent agent(dev(data));
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  {
    LockedDatabase locked(data.path() + "/client/state.db");
    REQUIRE(agent.put("/v1/jobs", api_job("meanwhile", "exit 0")).status == 200);
    CHECK(agent.says("another program has the client's state locked"));
    CHECK(client_status(agent, "meanwhile") == "pending");
  }
  CHECK(await([&] { return client_status(agent, "meanwhile") == "complete"; }));
}

TEST_CASE("a client answers a garbage collection when the allocation is gone from its disk",
          "[integration][locked]") {
  Directory data;
  Agent agent(dev(data));
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  REQUIRE(agent.put("/v1/jobs", api_job("over", "exit 0")).status == 200);
  REQUIRE(await([&] { return client_status(agent, "over") == "complete"; }));
  const auto alloc = newest_alloc(agent, "over");
  const auto target = GENERATE(true, false) ? "/v1/client/gc" : "/v1/client/allocation/" + alloc + "/gc";
  CHECK_THAT(stored_at_answer(agent, data, target), !Catch::Contains(alloc));
  CHECK(!std::filesystem::exists(data.path() + "/alloc/" + alloc));
}

TEST_CASE("a client answers a restart when it is stored", "[integration][locked]") {
  Directory data;
  Agent agent(dev(data));
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  REQUIRE(agent.put("/v1/jobs", api_job("again", "sleep 600")).status == 200);
  REQUIRE(await([&] { return client_status(agent, "again") == "running"; }));
  const auto alloc = newest_alloc(agent, "again");
  CHECK_THAT(stored_at_answer(agent, data, "/v1/client/allocation/" + alloc + "/restart"),
             Catch::Contains("User requested restart"));
  agent.start();
  CHECK(await([&] {
    return agent.get("/v1/allocation/" + alloc).body.find(R"("Restarts":1)") != std::string::npos;
  }));
}

TEST_CASE("a start waits for whoever has a database locked", "[integration][locked]") {
  Directory data;
  const bool of_server = GENERATE(true, false);
  {
    Agent agent(dev(data));
    agent.start();
    REQUIRE(await([&] { return ready(agent); }));
    agent.signal(SIGKILL);
    agent.wait();
  }
  Agent agent(dev(data));
  {
    LockedDatabase locked(data.path() + (of_server ? "/server/state.db" : "/client/state.db"));
    agent.start();
    CHECK((of_server || agent.says("waiting for the lock before starting")));
    CHECK(agent.running());
  }
  CHECK(await([&] { return ready(agent); }));
}

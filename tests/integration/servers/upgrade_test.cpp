// SPDX-License-Identifier: MPL-2.0
// A cluster of the last release is upgraded one agent at a time, while it is written to.
#include <atomic>
#include <catch2/catch.hpp>
#include <memory>
#include <thread>

#include "core/base/feature_level.h"
#include "core/base/version.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/members.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// Writes variables and runs batch jobs through each server in turn, and records what was acknowledged.
class Load {
 public:
  explicit Load(const std::vector<std::unique_ptr<Member>>& servers)
      : thread_([this, &servers] {
          for (std::size_t n = 0; !stopping_; ++n) write(servers[n % servers.size()]->agent, n);
        }) {}
  ~Load() { stop(); }

  bool goes_on() const {
    return await([this, from = count_.load()] { return count_ >= from + 10; });
  }
  // Returns the paths of all that was written.
  const std::vector<std::string>& stop() {
    stopping_ = true;
    if (thread_.joinable()) thread_.join();
    return written_;
  }

 private:
  void write(const Agent& server, std::size_t n) {
    const auto name = "load-" + std::to_string(n);
    const bool job = n % 50 == 0;
    const auto answer = job ? server.put("/v1/jobs", api_job(name, "exit 0", 10))
                            : server.put("/v1/var/" + name, R"({"Items": {"a": "b"}})");
    if (answer.status != 200) return;
    written_.push_back((job ? "/v1/job/" : "/v1/var/") + name);
    ++count_;
    // Paces the load: this waits for a change that does not come.
    server.get("/v1/var/none?stale&wait=20ms&index=1000000000");
  }

  std::atomic<bool> stopping_ = false;
  std::atomic<std::size_t> count_ = 0;
  std::vector<std::string> written_;
  std::thread thread_;
};

bool leads(const Member& server) {
  return server.agent.get("/v1/status/leader").body == "\"" + rpc_of(server.agent.ports()) + "\"";
}

bool level_in_force(const Member& server) {
  const auto record = server.agent.sql("select doc from record where kind = 'cluster'");
  return record.find("\"FeatureLevel\":" + to_string(core::kOwnLevel)) != std::string::npos;
}

// Deploys a new version of a service.
void update(const Agent& server, int version) {
  const auto job = group_job("web", "service",
                             "update { min_healthy_time = \"100ms\" }\n" +
                                 shell_task("t", "raw_exec", "sleep 60" + std::to_string(version)));
  const Directory files;
  const auto ran = server.cli({"job", "run", files.file("web.nomad", job)});
  INFO(ran.out << ran.err);
  REQUIRE(ran.code == 0);
}

}  // namespace

TEST_CASE("a cluster of the last release is upgraded under load", "[integration][upgrade]") {
  const bool leader_first = GENERATE(true, false);
  const auto released = released_program();
  if (released.empty()) return;
  CAPTURE(released, leader_first);
  const std::vector<Ports> ports{free_ports(), free_ports(), free_ports()};
  std::vector<std::unique_ptr<Member>> servers;
  for (const auto& own : ports) servers.push_back(std::make_unique<Member>(server_config(ports, 3), own));
  Member client(Member::client(ports), free_ports());
  for (auto* member : {servers[0].get(), servers[1].get(), servers[2].get(), &client}) {
    member->agent.use_program(released);
    member->agent.start();
  }
  const auto& first = servers[0]->agent;
  REQUIRE(ready(first));
  REQUIRE(first.put("/v1/jobs", api_job("database", "sleep 600; true")).status == 200);
  REQUIRE(reaches(first, "database", "running"));
  const auto task = task_pid("database-marker");
  int version = 0;
  update(first, version);

  std::vector<Member*> order;
  for (const auto& server : servers)
    order.insert(leads(*server) == leader_first ? order.begin() : order.end(), server.get());
  Load load(servers);
  for (auto* server : order) {
    CHECK_FALSE(level_in_force(*order.front()));
    server->restart();
    REQUIRE(has_leader(server->agent));
    // The new release leads servers of the old one, or follows them to the end.
    if (leader_first)
      REQUIRE(await([&] {
        server->agent.put("/v1/operator/raft/transfer-leadership?address=" + rpc_of(server->agent.ports()),
                          "");
        return leads(*server);
      }));
    REQUIRE(load.goes_on());
    update(server->agent, ++version);
    for (const auto& other : servers) REQUIRE(other->agent.running());
  }
  for (const auto& server : servers) CHECK(await([&] { return level_in_force(*server); }));
  CHECK_THAT(first.cli({"node", "status", "-verbose"}).out,
             Contains(" " + core::release_of(core::kOldestLevel) + ".0\n"));
  client.restart();
  const auto own_version = " " + std::string(core::kOwnVersion) + "\n";
  CHECK(await([&] {
    return first.cli({"node", "status", "-verbose"}).out.find(own_version) != std::string::npos;
  }));
  update(first, ++version);

  for (const auto& path : load.stop()) REQUIRE(first.get(path).status == 200);
  CHECK(task_pid("database-marker") == task);
  for (const auto& server : servers) {
    const auto compared = server->agent.cli({"operator", "replay", "-verify", "-against", first.address()});
    INFO(compared.out << compared.err);
    CHECK(compared.code == 0);
  }

  Member late(server_config(ports, 3), free_ports());
  late.agent.use_program(released);
  late.agent.start();
  CHECK(late.agent.says("cannot join: the cluster uses features of release " +
                        core::release_of(core::kOwnLevel)));
}

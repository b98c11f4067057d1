// SPDX-License-Identifier: MPL-2.0
// Servers with played clients, and users who submit jobs and wait for them.
#pragma once

#include <atomic>
#include <optional>
#include <thread>

#include "core/model/alloc/job_summary.h"
#include "tests/bench/load/clients.h"
#include "tests/bench/load/cluster.h"

namespace bench::placing {

using namespace std::chrono_literals;
using core::model::GroupSummary;
using integration::await;

inline const std::uint64_t kNodes = scaled(5000);
inline constexpr std::uint64_t kUsers = 32;  // who submit jobs, and wait for them, at the same time
inline constexpr auto kPatience = 5min;      // for all jobs of one measurement

// Jobs that are alike, "NAME-0" and so on.
struct Jobs {
  std::string name, type = "service";
  std::uint64_t jobs = 1;
  std::int64_t count = 1;   // allocations of each
  std::int64_t size = 200;  // MHz and MB; of 200, a node holds 232
  bool ports = false;

  std::string id(std::uint64_t number) const { return name + "-" + std::to_string(number); }
  HttpRequest request(std::uint64_t number) const {
    const auto network =
        ports ? R"("Networks":[{"DynamicPorts":[{"Label":"http"},{"Label":"admin"}]}],)" : "";
    const auto amount = std::to_string(size);
    return {
        "/v1/jobs",
        R"({"Job":{"ID":")" + id(number) + R"(","Type":")" + type +
            R"(","Datacenters":["dc1"],"TaskGroups":[{"Name":"g","Count":)" +
            std::to_string(type == "system" ? 1 : count) + "," + network +
            R"("Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/sleep","args":["1000"]},)"
            R"("Resources":{"CPU":)" +
            amount + R"(,"MemoryMB":)" + amount + "}}]}]}}"};
  }
};

using Counted = std::int64_t (*)(const GroupSummary&);
inline std::int64_t placed(const GroupSummary& group) { return group.starting + group.running; }
inline std::int64_t running(const GroupSummary& group) { return group.running; }
inline std::int64_t complete(const GroupSummary& group) { return group.complete; }
inline std::int64_t replaced(const GroupSummary& group) { return std::min(group.lost, placed(group)); }

class Site : public Round {
 public:
  // Returns when so many clients are connected. Users send their requests to a follower, if there is one.
  explicit Site(std::uint64_t nodes = kNodes, Cluster::Kind kind = Cluster::Kind::plain,
                bool tasks_end = false)
      : cluster(kind, *this, "", nodes),
        agent(cluster.server(cluster.leader())),
        api(cluster.api(cluster.follower())) {
    if (nodes > 0) connect(clients, 0, nodes, tasks_end);
  }

  void connect(std::optional<Clients>& played, std::uint64_t first, std::uint64_t count,
               bool tasks_end = false) {
    if (!valid()) return;
    played.emplace(Clients::Options{.rpc_ports = cluster.rpc_ports(),
                                    .first = first,
                                    .count = count,
                                    .tls = cluster.certify_clients(count),
                                    .tasks_end = tasks_end});
    expect(await([&] { return played->counts().connected >= count; }, kPatience), "connecting the clients");
  }

  // Starts the clock.
  void begin() { begun_ = Clock::now(); }
  double seconds() const { return seconds_since(begun_); }

  // Starts the clock too.
  void submit(const Jobs& jobs) {
    begin();
    const auto rate =
        http_load(api, jobs.jobs, kUsers, [&](std::uint64_t number) { return jobs.request(number); });
    expect(rate.failed == 0, "registering the jobs");
  }

  // The seconds on the clock when all allocations of all jobs count. A busy server takes its time for each
  // answer, so asking for one job after the other would add that as many times as there are jobs.
  double until(const Jobs& jobs, Counted counted) {
    std::atomic<std::uint64_t> next = 0, failed = 0;
    std::vector<std::jthread> users;
    while (valid() && users.size() < std::min(kUsers, jobs.jobs))
      users.emplace_back([&] {
        User user(api);
        for (auto number = next++; number < jobs.jobs && failed == 0; number = next++)
          if (!await_job(user, jobs.id(number), jobs.count, counted)) ++failed;
      });
    users.clear();
    expect(failed == 0, "waiting for the jobs");
    return seconds();
  }

  Memory memory() const { return memory_of(agent.pid()); }

  Cluster cluster;
  integration::Agent& agent;  // the leader
  Target api;
  std::optional<Clients> clients;

 private:
  bool await_job(User& user, const std::string& id, std::int64_t count, Counted counted) const {
    for (std::uint64_t index = 0; Clock::now() - begun_ < kPatience;) {
      const auto answer = user.ask("/v1/job/" + id + "/summary?wait=2s&index=" + std::to_string(index));
      auto summary = core::from_json<core::model::JobSummary>(answer.body);
      if (!summary.ok())
        return std::fprintf(stderr, "%s: %d %s\n", id.c_str(), answer.status, answer.body.c_str()), false;
      if (counted(summary->summary["g"]) >= count) return true;
      index = answer.index;
    }
    return false;
  }

  Clock::time_point begun_;
};

}  // namespace bench::placing

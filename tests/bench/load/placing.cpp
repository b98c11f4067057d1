// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/placing.h"

#include <atomic>
#include <csignal>
#include <future>
#include <optional>
#include <thread>

#include "core/model/alloc/job_summary.h"
#include "core/server/rpc/methods.h"
#include "net/http/client/client.h"
#include "tests/bench/load/clients.h"
#include "tests/bench/load/cluster.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace std::chrono_literals;
using core::model::GroupSummary;
using integration::await;

const std::uint64_t kNodes = scaled(5000);
constexpr std::uint64_t kUsers = 32;  // who submit jobs, and wait for them, at the same time
constexpr auto kPatience = 5min;      // for all jobs of one measurement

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
std::int64_t placed(const GroupSummary& group) { return group.starting + group.running; }
std::int64_t running(const GroupSummary& group) { return group.running; }
std::int64_t complete(const GroupSummary& group) { return group.complete; }
std::int64_t replaced(const GroupSummary& group) { return std::min(group.lost, placed(group)); }

class Site : public Round {
 public:
  // Returns when so many clients are connected. Users send their requests to a follower, if there is one.
  explicit Site(std::uint64_t nodes = kNodes, Cluster::Kind kind = Cluster::Kind::plain)
      : cluster(kind, *this), agent(cluster.server(cluster.leader())), api(cluster.api(cluster.follower())) {
    if (nodes > 0) connect(clients, 0, nodes);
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

Jobs large_jobs(std::uint64_t count) { return {.name = "large", .jobs = scaled(count), .count = 1000}; }

std::string describe(const Jobs& jobs, std::uint64_t nodes = kNodes) {
  return with_commas(jobs.jobs) + " jobs of 1,000 on " + with_commas(nodes) + " nodes";
}

// Returns the servers' processor time for each allocation, in microseconds.
double thousands(Site& site, const Jobs& jobs, const std::string& what) {
  const auto allocs = static_cast<double>(jobs.jobs) * static_cast<double>(jobs.count);
  const auto cpu_before = site.cluster.cpu();
  const auto memory_before = site.memory().resident_mb;
  site.submit(jobs);
  site.add(what + ", placed", site.until(jobs, placed), "s");
  site.add(what + ", reported running", site.until(jobs, running), "s");
  const auto cpu_each = (site.cluster.cpu() - cpu_before).count() / allocs * 1e6;
  const auto memory = site.memory();
  site.add(what + ", server's memory", memory.resident_mb, "MB");
  site.add(what + ", server's most memory", memory.peak_mb, "MB");
  site.add(what + ", CPU for each allocation", cpu_each, "us");
  site.add(what + ", memory for each allocation", (memory.resident_mb - memory_before) * 1048576 / allocs,
           "B");
  return cpu_each;
}

double cpu_at_hundred_thousand() {
  Site site;
  const auto jobs = large_jobs(100);
  return thousands(site, jobs, describe(jobs));
}

// The clients come back meanwhile, at their own pace. One of their nodes also asks again and again.
void restart(Site& site, const std::string& what) {
  const auto self = node(0);
  const RpcRequest heartbeat{
      cs::kMethodOf<cs::UpdateNodeStatus>,
      core::to_compact_json(cs::UpdateNodeStatus{self.id, self.secret_id, core::model::NodeStatus::ready})};
  site.agent.signal(SIGKILL);
  site.agent.wait();
  site.begin();
  site.agent.start();
  const auto first_success = [&](const std::function<bool()>& attempt) {
    return std::async(std::launch::async, [&site, attempt] {
      return await(attempt, kPatience) ? std::optional(site.seconds()) : std::nullopt;
    });
  };
  auto beating = first_success(
      [&] { return rpc_load(site.agent.ports().rpc, 1, 1, [&](auto) { return heartbeat; }).failed == 0; });
  auto serving = first_success([&] { return User(site.api).ask("/v1/job/large-0/summary").ok(); });
  const auto beat = beating.get(), served = serving.get();
  site.expect(beat && served, "the restart");
  site.add(what + ", killed, until a heartbeat is answered", beat.value_or(0), "s");
  site.add(what + ", killed, until it serves", served.value_or(0), "s");
}

}  // namespace

void hundred_thousand() { cpu_at_hundred_thousand(); }

void secured_placement() {
  Site site(kNodes, Cluster::Kind::initialized);
  const auto jobs = large_jobs(100);
  thousands(site, jobs, "secured: " + describe(jobs));
}

void quick_placement() {
  const auto nodes = scaled(500);
  Site site(nodes, Cluster::Kind::portable);
  const auto jobs = large_jobs(50);
  site.submit(jobs);
  site.add("secured: " + describe(jobs, nodes) + ", reported running", site.until(jobs, running), "s");
}

void long_lists() {
  Site site;
  const Jobs jobs{.name = "large", .jobs = 100, .count = 1000};
  site.submit(jobs);
  site.until(jobs, running);
  site.agent.get("/v1/job/large-0/summary?wait=2s&index=999999999");  // the last writes reach the disk
  const auto url = net::http::parse_url(site.agent.address(), 0).value();
  std::size_t bytes = 0;
  const auto read = [&](const std::string& query) {
    site.begin();
    const auto answer =
        net::http::fetch_stream(url, {.target = "/v1/allocations" + query},
                                [&](core::ByteView piece) { return bytes += piece.size(), true; });
    site.expect(answer.ok() && answer->status == 200, "reading the list");
    return site.seconds();
  };
  forget_peak(site.agent.pid());
  const auto before = site.memory().resident_mb;
  site.add("list of 100,000 allocations, rows", 100'000 / read(""), "/s");
  site.add("list of 100,000 allocations, size", static_cast<double>(bytes) / 1e6, "MB");
  site.add("list of 100,000 allocations, server's memory for it", site.memory().peak_mb - before, "MB");
  site.add("the 1,000 of them that a filter chooses",
           1000 * read("?filter=JobID%3D%3D%22large-7%22+and+ClientStatus%3D%3Drunning"), "ms");
}

void million() {
  const auto cpu_at_a_tenth = cpu_at_hundred_thousand();
  const auto jobs = large_jobs(1000);
  const auto what = describe(jobs);
  Site site;
  const auto cpu = thousands(site, jobs, what);
  site.add(what + ", CPU for each, against a tenth of the jobs", cpu / cpu_at_a_tenth, "x");
  restart(site, what);
}

void ended_allocations() {
  auto jobs = large_jobs(300);
  jobs.type = "batch";
  const auto what = describe(jobs) + ", ended";
  Site site(0);
  site.connect(site.clients, 0, kNodes, true);
  site.submit(jobs);
  site.add(what, site.until(jobs, complete), "s");
  site.clients.reset();
  site.agent.signal(SIGTERM);
  site.agent.wait();
  site.begin();
  site.agent.start();
  site.expect(await([&] { return User(site.api).ask("/v1/job/large-0/summary").ok(); }, kPatience),
              "the restart");
  site.add(what + ", restarted, until it serves", site.seconds(), "s");
  site.add(what + ", restarted, server's memory", site.memory().resident_mb, "MB");
  site.begin();
  const auto found = User(site.api).ask("/v1/search/fuzzy", R"({"Text":".g[999]","Context":"allocs"})");
  site.expect(count_of(found.body, "large-0.g[999]") == 1, "the search");
  site.add(what + ", a search that reads them all", site.seconds(), "s");
}

void ten_thousand() {
  for (const auto& jobs :
       {Jobs{.name = "batch", .type = "batch", .count = 10'000}, Jobs{.name = "service", .count = 10'000},
        Jobs{.name = "service-with-ports", .count = 10'000, .ports = true}}) {
    Site site;
    site.submit(jobs);
    site.add("one job of 10,000 until all are placed, " + jobs.name, site.until(jobs, placed), "s");
  }
}

void placement_rate() {
  for (const std::string type : {"batch", "service"}) {
    const Jobs jobs{.name = type, .type = type, .jobs = 100, .count = 100};
    Site site;
    site.submit(jobs);
    site.add("100 jobs of 100 placed, " + type, 10'000 / site.until(jobs, placed), "/s");
  }
}

void small_jobs() {
  const Jobs jobs{.name = "small", .jobs = 10'000};
  Site site;
  const auto rate = http_placements(
      site.api, jobs.jobs, 64, [&](std::uint64_t number) { return jobs.request(number); }, 20s);
  site.expect(rate.failed == 0, "placing " + std::to_string(rate.failed) + " jobs");
  site.add("small jobs submitted and placed, 64 in flight", rate.per_second, "/s");
  site.add("small jobs submitted and placed, 64 in flight, p99", rate.p99_ms, "ms");
}

void lost_node() {
  const Jobs jobs{.name = "lost", .jobs = 10, .count = 100, .size = 20};
  Site site(0);
  std::optional<Clients> victim;
  site.connect(victim, kNodes, 1);
  site.submit(jobs);
  site.until(jobs, running);
  site.connect(site.clients, 0, kNodes);
  victim.reset();
  // The status is set at once, so that the time until a heartbeat is missed does not count.
  const auto lost = node(kNodes);
  const auto down =
      core::to_compact_json(cs::UpdateNodeStatus{lost.id, lost.secret_id, core::model::NodeStatus::down});
  site.begin();
  const auto set = rpc_load(site.agent.ports().rpc, 1, 1, [&](std::uint64_t) {
    return RpcRequest{cs::kMethodOf<cs::UpdateNodeStatus>, down};
  });
  site.expect(set.failed == 0, "setting the node's status");
  site.add("a node with 1,000 allocations is down, until all are replaced", site.until(jobs, replaced) * 1000,
           "ms");
}

void system_job() {
  const Jobs jobs{.name = "everywhere", .type = "system", .count = static_cast<std::int64_t>(kNodes)};
  Site site;
  site.submit(jobs);
  site.add("a system job on " + with_commas(kNodes) + " nodes, submitted until placed",
           site.until(jobs, placed), "s");
}

void reconnect() {
  constexpr std::uint64_t kMany = 10'000;
  constexpr auto kLongestSilence = 31s;  // by default: twice min_heartbeat_ttl, and heartbeat_grace
  const std::string what = "10,000 nodes reconnect within a second";
  Site site(kMany);
  if (!site.valid()) return site.add(what, 0, "s");
  const auto& counts = site.clients->counts();
  const auto steady = site.memory().resident_mb;
  forget_peak(site.agent.pid());
  site.begin();
  site.clients->reconnect();
  site.expect(await([&] { return counts.connected >= 2 * kMany; }, kPatience), "reconnecting");
  site.add(what + ", until all are back", site.seconds(), "s");
  std::this_thread::sleep_for(kLongestSilence);
  site.add(what + ", most memory against steady", site.memory().peak_mb / steady, "x");
  const auto down = core::json::parse(site.agent.get("/v1/nodes?filter=Status!=ready").body);
  const bool listed = down.ok() && down->root().kind() == core::json::Kind::array;
  site.expect(listed, "listing the nodes");
  site.add(what + ", falsely down", static_cast<double>(counts.revived + (listed ? down->root().size() : 0)),
           "nodes");
}

}  // namespace bench

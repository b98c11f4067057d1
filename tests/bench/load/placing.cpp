// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/placing.h"

#include <csignal>
#include <future>
#include <optional>
#include <thread>

#include "core/server/rpc/methods.h"
#include "net/http/client/client.h"
#include "tests/bench/load/overload.h"
#include "tests/bench/load/site.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace placing;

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
      cs::UpdateNodeStatus::kMethod,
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
  if (!site.valid()) return site.add("secured: " + describe(jobs), 0, "s");
  const Steadiness steadiness(site);
  thousands(site, jobs, "secured: " + describe(jobs));
  steadiness.check("secured: meanwhile");
  force_election(site);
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
  Site site(kNodes, Cluster::Kind::plain, true);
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
  site.add(what + ", a search of their names", site.seconds(), "s");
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
    return RpcRequest{cs::UpdateNodeStatus::kMethod, down};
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

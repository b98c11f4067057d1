// SPDX-License-Identifier: MPL-2.0
// nomad-load [--beside PROGRAM] [SCENARIO...]: starts real agents and measures their performance on this
// machine. NOMAD_BIN names the binary, and main() lists the scenarios. With --beside, the two programs take
// turns, and the table has their ratios. BENCH_ROUNDS sets how often each scenario is measured, every time
// with new agents (default 3; the longest run once). BENCH_SCALE=0.05 shrinks the large ones to a twentieth.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <thread>

#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "tests/bench/load/api_load.h"
#include "tests/bench/load/consensus.h"
#include "tests/bench/load/counts.h"
#include "tests/bench/load/crowd.h"
#include "tests/bench/load/headline.h"
#include "tests/bench/load/history.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/overload.h"
#include "tests/bench/load/placing.h"
#include "tests/bench/load/players.h"
#include "tests/bench/load/recovery.h"
#include "tests/bench/load/services.h"
#include "tests/bench/load/workloads.h"
#include "tests/bench/load/year.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/secluded.h"

namespace {

namespace cs = core::server;
using namespace bench;
using integration::Agent;
using integration::await;
using integration::Directory;

// HashiCorp Nomad, as a peer, advertises the loopback address only when it is told to. Unless it is
// told not to, it also looks for a newer release, and asks the metadata services of clouds.
constexpr const char* kServerConfig = R"(
bind_addr = "127.0.0.1"
advertise {
  http = "127.0.0.1"
  rpc  = "127.0.0.1"
  serf = "127.0.0.1"
}
server {
  enabled          = true
  bootstrap_expect = 1
}
limits {
  rpc_max_conns_per_client  = 0
  http_max_conns_per_client = 0
}
log_level = "WARN"
disable_update_check = true
)";
constexpr const char* kDevConfig = R"(
client {
  options = { "fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce" }
}
limits { rpc_max_conns_per_client = 0 }
log_level = "WARN"
disable_update_check = true
)";

bool leads(const Agent& agent) { return agent.get("/v1/status/leader").status == 200; }

struct Server {
  Server()
      : agent({.arguments = {},
               .config = kServerConfig + integration::without_consul(),
               .data_dir = data.path(),
               .ports = {}}) {
    agent.start();
    if (!await([&] { return leads(agent); }))
      std::printf("the server did not start:\n%s\n", agent.log().c_str());
  }
  Directory data;
  Agent agent;
};

struct Dev {
  Dev() : agent({.arguments = {"-dev"}, .config = kDevConfig, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    if (!integration::ready(agent)) std::printf("the dev agent did not start:\n%s\n", agent.log().c_str());
  }
  Directory data;
  Agent agent;
};

std::string job(std::uint64_t number) {
  return integration::api_job("load-" + std::to_string(number), "sleep 1");
}

// The median of five starts, until the API has a leader.
double start_ms(const std::vector<std::string>& arguments, const std::string& config) {
  std::vector<double> samples;
  for (int i = 0; i < 5; ++i) {
    Directory data;
    Agent agent({.arguments = arguments, .config = config, .data_dir = data.path(), .ports = {}});
    const auto begun = Clock::now();
    agent.start();
    while (!leads(agent) && Clock::now() - begun < std::chrono::seconds(10)) {
    }
    samples.push_back(Seconds(Clock::now() - begun).count() * 1000);
  }
  return percentile(samples, 50);
}

void start() {
  row("start of a server until a leader answers", start_ms({}, kServerConfig), "ms");
  row("start of a dev agent until a leader answers", start_ms({"-dev"}, kDevConfig), "ms");
}

void idle() {
  Dev dev;
  std::this_thread::sleep_for(std::chrono::seconds(2));
  const auto before = cpu_of(dev.agent.pid());
  std::this_thread::sleep_for(std::chrono::seconds(10));
  row("idle dev agent, resident", memory_of(dev.agent.pid()).resident_mb, "MB");
  row("idle dev agent, proportional", memory_of(dev.agent.pid()).proportional_mb, "MB");
  row("stripped binary", static_cast<double>(std::filesystem::file_size(integration::nomad({})[0])) / 1e6,
      "MB");
  row("idle CPU of a core", (cpu_of(dev.agent.pid()) - before).count() / 10 * 100, "%");
}

// Adds two rows: the rate, and the agent's CPU time per operation over all its threads.
void throughput(const Agent& agent, const std::string& what, const std::function<Rate()>& load) {
  const auto before = cpu_of(agent.pid());
  const auto rate = load();
  const auto used = cpu_of(agent.pid()) - before;
  row(what, rate.per_second, "/s", "failed " + std::to_string(rate.failed));
  row(what + ", server CPU each", used.count() / static_cast<double>(rate.answered) * 1e6, "us");
}

void registrations() {
  Server server;
  std::uint64_t next = 0;
  const auto make = [&](std::uint64_t) { return HttpRequest{"/v1/jobs", job(next++)}; };
  const auto load = [&](std::uint64_t count, std::size_t connections) {
    return http_load(server.agent.ports().http, count, connections, make,
                     std::chrono::seconds(20));  // a peer may be slow
  };
  load(500, 1);
  throughput(server.agent, "durable job registrations over HTTP, 1 connection",
             [&] { return load(4000, 1); });
  throughput(server.agent, "durable job registrations over HTTP, 64 connections",
             [&] { return load(20000, 64); });
}

// Unlike services they get no deployments.
void batch_registrations() {
  Server server;
  throughput(server.agent, "durable registrations of batch jobs, 64 connections", [&] {
    return http_load(
        server.agent.ports().http, 20000, 64,
        [](std::uint64_t number) {
          return HttpRequest{"/v1/jobs", integration::api_job("load-" + std::to_string(number), "exit 0")};
        },
        std::chrono::seconds(20));
  });
}

void heartbeats() {
  Server server;
  const auto port = server.agent.ports().rpc;
  const auto self = node(1);
  rpc_load(port, 1, 1, [&](auto) {
    return RpcRequest{cs::RegisterNode::kMethod, core::to_compact_json(cs::RegisterNode{self})};
  });
  const auto body =
      core::to_compact_json(cs::UpdateNodeStatus{self.id, self.secret_id, core::model::NodeStatus::ready});
  throughput(server.agent, "heartbeats over RPC, 64 in flight", [&] {
    return rpc_load(port, 400000, 64, [&](auto) { return RpcRequest{cs::UpdateNodeStatus::kMethod, body}; });
  });
  throughput(server.agent, "node registrations, 64 in flight", [&] {
    return rpc_load(port, 40000, 64, [&](std::uint64_t number) {
      return RpcRequest{cs::RegisterNode::kMethod,
                        core::to_compact_json(cs::RegisterNode{node(10 + number)})};
    });
  });
}

void connected_nodes() {
  Server server;
  constexpr std::uint64_t kNodes = 3000;
  const auto before = memory_of(server.agent.pid()).resident_mb;
  with_clients(server.agent.ports().rpc, kNodes, [&] {
    const auto after = memory_of(server.agent.pid()).resident_mb;
    row("server memory per connected node", (after - before) * 1024 / kNodes, "KB");
  });
}

void reads() {
  Server server;
  rpc_load(server.agent.ports().rpc, 5000, 64, [&](std::uint64_t number) {
    return RpcRequest{cs::RegisterNode::kMethod, core::to_compact_json(cs::RegisterNode{node(number)})};
  });
  const auto port = server.agent.ports().http;
  const auto list = http_load(port, 300, 1, [](auto) { return HttpRequest{"/v1/nodes", ""}; });
  row("GET /v1/nodes, 5,000 nodes, 1 connection, p50", list.p50_ms, "ms");
  constexpr std::uint64_t kReads = 40000;
  // With one connection the server sleeps between requests. Waking it up costs more than the request itself
  // on a virtual machine. With several connections the next request is already waiting.
  const auto cost = [&](const std::string& what, std::size_t connections,
                        const std::function<std::string(std::uint64_t)>& target) {
    const auto before = cpu_of(server.agent.pid());
    const auto rate = http_load(port, kReads, connections, [&](std::uint64_t number) {
      return HttpRequest{target(number), ""};
    });
    row(what + ", " + std::to_string(connections) + (connections == 1 ? " connection" : " connections") +
            ", server CPU per request",
        (cpu_of(server.agent.pid()) - before).count() / kReads * 1e6, "us",
        "failed " + std::to_string(rate.failed));
  };
  for (const std::size_t connections : {1, 16}) {
    cost("GET /v1/node/<id>", connections,
         [](std::uint64_t number) { return "/v1/node/" + uuid(number % 5000); });
    // A request with almost no work, which measures the kernel and HTTP.
    cost("GET /v1/status/leader", connections, [](std::uint64_t) { return "/v1/status/leader"; });
  }
}

// Waits with blocking queries until all allocations of the job are running.
double until_running(const Agent& agent, const std::string& id, std::size_t count) {
  const auto begun = Clock::now();
  std::uint64_t index = 0;
  for (;;) {
    const auto answer = agent.get("/v1/job/" + id + "/allocations?wait=2s&index=" + std::to_string(index));
    index = answer.index;
    std::size_t running = 0;
    for (auto at = answer.body.find("\"ClientStatus\":\"running\""); at != std::string::npos;
         at = answer.body.find("\"ClientStatus\":\"running\"", at + 1))
      ++running;
    if (running >= count || Clock::now() - begun > std::chrono::seconds(20))
      return Seconds(Clock::now() - begun).count() * 1000;
  }
}

void object_reads() {
  Dev dev;
  dev.agent.put("/v1/jobs", integration::api_job("read", "while :; do sleep 1000; done"));
  until_running(dev.agent, "read", 1);
  const auto allocs = dev.agent.get("/v1/job/read/allocations").body;
  const auto alloc = allocs.substr(allocs.find("\"ID\":\"") + 6, 36);
  const auto read = [&](const std::string& what, const std::string& target) {
    throughput(dev.agent, what + ", 16 connections", [&] {
      return http_load(
          dev.agent.ports().http, 100'000, 16,
          [&](auto) {
            return HttpRequest{target, ""};
          },
          std::chrono::seconds(5));
    });
  };
  read("reads of one job", "/v1/job/read");
  read("reads of one allocation", "/v1/allocation/" + alloc);
  dev.agent.remove("/v1/job/read");
}

std::vector<pid_t> executors(const Agent& agent) {
  auto found = descendants(agent.pid());
  std::erase_if(found, [](pid_t pid) { return command_of(pid).find("nomad executor") == std::string::npos; });
  return found;
}

// Memory of the supervisors of this many tasks, and of the process from which they are forked.
void beside_tasks(const Agent& agent, const std::string& driver, std::size_t tasks) {
  Memory sum, largest;
  const auto found = executors(agent);
  for (const auto pid : found) {
    const auto memory = memory_of(pid);
    sum.proportional_mb += memory.proportional_mb;
    largest.resident_mb = std::max(largest.resident_mb, memory.resident_mb);
  }
  row("beside each " + driver + " task, proportional", sum.proportional_mb / static_cast<double>(tasks), "MB",
      std::to_string(found.size()) + " processes for " + std::to_string(tasks) + " tasks");
  row("beside each " + driver + " task, resident (largest)", largest.resident_mb, "MB");
}

void tasks() {
  Dev dev;
  std::vector<double> samples;
  for (int i = 0; i < 20; ++i) {
    const auto id = "quick-" + std::to_string(i);
    const auto begun = Clock::now();
    dev.agent.put("/v1/jobs", integration::api_job(id, "while :; do sleep 1000; done"));
    until_running(dev.agent, id, 1);
    samples.push_back(Seconds(Clock::now() - begun).count() * 1000);
    dev.agent.remove("/v1/job/" + id);
  }
  row("job submitted until its task runs, p50", percentile(samples, 50), "ms");
  auto fifty = integration::api_job("fifty", "while :; do sleep 1000; done");
  fifty.replace(fifty.find("\"Count\":1"), 9, "\"Count\":50");
  fifty.replace(fifty.find("\"CPU\":20"), 8, "\"CPU\":10");
  fifty.replace(fifty.find("\"MemoryMB\":16"), 13, "\"MemoryMB\":10");
  const auto begun = Clock::now();
  dev.agent.put("/v1/jobs", fifty);
  until_running(dev.agent, "fifty", 50);
  row("50 tasks submitted until all run", Seconds(Clock::now() - begun).count(), "s");
  std::this_thread::sleep_for(std::chrono::seconds(3));  // until the twenty tasks from before are removed
  const auto before = cpu_of(dev.agent.pid());
  std::this_thread::sleep_for(std::chrono::seconds(10));
  row("idle CPU of a core with 50 tasks", (cpu_of(dev.agent.pid()) - before).count() / 10 * 100, "%");
  beside_tasks(dev.agent, "raw_exec", 50);
  dev.agent.remove("/v1/job/fifty");
  await([&] { return executors(dev.agent).size() <= 1; });  // the process that forks supervisors stays
}

// Not for comparisons: HashiCorp Nomad copies the host's programs and libraries for each such task.
void isolated_tasks() {
  Dev dev;
  auto isolated = integration::api_job("isolated", "while :; do sleep 1000; done");
  isolated.replace(isolated.find("\"Count\":1"), 9, "\"Count\":10");
  isolated.replace(isolated.find("raw_exec"), 8, "exec");
  dev.agent.put("/v1/jobs", isolated);
  until_running(dev.agent, "isolated", 10);
  beside_tasks(dev.agent, "exec", 10);
}

// One round with the other program of a comparison.
void run_beside(const std::string& program, void (*scenario)()) {
  const auto own = integration::nomad({})[0];
  ::setenv("NOMAD_BIN", program.c_str(), 1);
  measuring_beside = true;
  scenario();
  measuring_beside = false;
  ::setenv("NOMAD_BIN", own.c_str(), 1);
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::pair<std::string, void (*)()>> scenarios{{"secured", secured},
                                                                  {"secured-place", secured_placement},
                                                                  {"overload", overload},
                                                                  {"counts", counts},
                                                                  {"year", after_a_year},
                                                                  {"portable", portable},
                                                                  {"first-list", first_list},
                                                                  {"plain", plain},
                                                                  {"quick", quick},
                                                                  {"start", start},
                                                                  {"idle", idle},
                                                                  {"register", registrations},
                                                                  {"register-batch", batch_registrations},
                                                                  {"heartbeat", heartbeats},
                                                                  {"nodes", connected_nodes},
                                                                  {"read", reads},
                                                                  {"objects", object_reads},
                                                                  {"tasks", tasks},
                                                                  {"isolated", isolated_tasks},
                                                                  {"logs", log_capture},
                                                                  {"job-logs", job_logs},
                                                                  {"exec", exec_echo},
                                                                  {"containers", containers},
                                                                  {"reattach", reattach},
                                                                  {"artifact", large_artifact},
                                                                  {"commits", commits},
                                                                  {"three", commits_of_three},
                                                                  {"failover", failover},
                                                                  {"handover", hand_over},
                                                                  {"form", form},
                                                                  {"leave", leave_of_leader},
                                                                  {"crowd", crowd},
                                                                  {"https", https},
                                                                  {"woken", woken_watchers},
                                                                  {"events", event_streams},
                                                                  {"slow", slow_connections},
                                                                  {"list", long_lists},
                                                                  {"place-100k", hundred_thousand},
                                                                  {"place-10k", ten_thousand},
                                                                  {"place-rate", placement_rate},
                                                                  {"place-small", small_jobs},
                                                                  {"lost", lost_node},
                                                                  {"system", system_job},
                                                                  {"reconnect", reconnect},
                                                                  {"place-1m", million},
                                                                  {"place-ended", ended_allocations},
                                                                  {"services", services},
                                                                  {"dns", dns},
                                                                  {"templates", idle_templates},
                                                                  {"jobs", many_jobs},
                                                                  {"history-writes", writes_with_history},
                                                                  {"history", history_of_a_million},
                                                                  {"history-10m", history_of_ten_million},
                                                                  {"log", long_log},
                                                                  {"state", large_state}};
  std::vector<std::string> names(argv + 1, argv + argc);
  std::string beside;
  if (names.size() >= 2 && names[0] == "--beside") {
    beside = names[1];
    names.erase(names.begin(), names.begin() + 2);
    if (::access(beside.c_str(), X_OK) != 0) {
      std::fprintf(stderr, "--beside: %s is not a program\n", beside.c_str());
      return 2;
    }
  }
  for (const auto& asked : names)
    if (std::none_of(scenarios.begin(), scenarios.end(),
                     [&](const auto& one) { return one.first == asked; })) {
      std::fprintf(stderr, "no scenario is called %s\n", asked.c_str());
      return 2;
    }
  if (!beside.empty()) print_comparison_head();
  for (const auto& [name, run] : scenarios) {
    const bool only_if_named =
        run == history_of_ten_million || run == portable || run == quick || run == counts;
    if (names.empty() ? only_if_named : std::ranges::find(names, name) == names.end()) continue;
    const bool long_one = run == long_log || run == large_state || run == history_of_a_million ||
                          run == history_of_ten_million || run == after_a_year;
    for (int round = 0; round < (long_one ? 1 : rounds()); ++round) {
      run();
      if (!beside.empty()) run_beside(beside, run);
    }
    beside.empty() ? print_rows() : print_comparison();
  }
  return Round::any_failed() ? 1 : 0;
}

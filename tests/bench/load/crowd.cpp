// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/crowd.h"

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"
#include "tests/bench/load/watchers.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

namespace bench {
namespace {

using namespace std::chrono_literals;
using integration::Agent;
using integration::await;

constexpr std::size_t kIdle = 2000, kWatching = 10000;
constexpr auto kBetweenRequests = 10ms;
constexpr std::uint64_t kRequests = 1000, kRequestsPerChange = 500;

// With `changing`, one in five seconds registers a job.
Rate requests(const Agent& agent, bool changing) {
  return http_load_paced(agent.ports().http, kRequests, kBetweenRequests, [&](std::uint64_t number) {
    if (!changing || number % kRequestsPerChange != 0) return HttpRequest{"/v1/job/changing", ""};
    return HttpRequest{"/v1/jobs", integration::api_job("changing", "sleep " + std::to_string(number + 2))};
  });
}

void rows_of_requests(const std::string& when, const Rate& rate, const std::string& note = "") {
  const auto all = "failed " + std::to_string(rate.failed) + (note.empty() ? "" : ", " + note);
  row("100 requests a second " + when + ", p50", rate.p50_ms, "ms", all);
  row("100 requests a second " + when + ", p99", rate.p99_ms, "ms", all);
}

}  // namespace

void crowd() {
  integration::Directory data;
  Agent agent({.arguments = {},
               .config = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  await([&] { return agent.put("/v1/jobs", integration::api_job("changing", "sleep 1")).status == 200; });
  rows_of_requests("alone", requests(agent, true));
  allow_open_files();  // only now: an agent with default settings has the usual limit
  const auto before = memory_of(agent.pid()).resident_mb;
  const Watchers watchers(agent.ports().http, kIdle, kWatching);
  await([&] { return watchers.seen() >= kWatching; }, 1min);
  const auto connected = std::to_string(watchers.open()) + " connections";
  row("memory of 2,000 connections and 10,000 watchers", memory_of(agent.pid()).resident_mb - before, "MB",
      connected);
  rows_of_requests("beside 10,000 watchers", requests(agent, false), connected);
  const auto seen = watchers.seen();
  const auto cpu = cpu_of(agent.pid());
  const auto rate = requests(agent, true);
  const auto answers = watchers.seen() - seen;
  rows_of_requests(
      "while these are woken every 5 s", rate,
      std::to_string(answers) + " answers to them, " + std::to_string(watchers.refused()) + " refused");
  row("server CPU for each watcher woken",
      (cpu_of(agent.pid()) - cpu).count() / static_cast<double>(answers) * 1e6, "us");
}

}  // namespace bench

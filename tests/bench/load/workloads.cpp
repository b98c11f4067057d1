// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/workloads.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <stdexcept>

#include "core/base/text/base64.h"
#include "tests/bench/load/measure.h"
#include "tests/integration/harness/container_engine.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/sockets.h"
#include "tests/integration/harness/work.h"

namespace bench {
namespace {

using integration::Agent;
using integration::await;
using integration::DevNode;
using integration::group_job;
using integration::run_job;
using integration::shell_task;
using namespace std::chrono_literals;

constexpr const char* kLargeNode =
    "cpu_total_compute = 100000\nmemory_total_mb = 100000\ngc_max_allocs = 1000";
constexpr const char* kIdle = "trap exit INT TERM; sleep 100000 & wait";

// A figure must not come from work that failed.
void require(bool holds, const std::string& what) {
  if (!holds) throw std::runtime_error("cannot measure: " + what);
}

double seconds_of(const std::function<void()>& work) {
  const auto begun = Clock::now();
  work();
  return Seconds(Clock::now() - begun).count();
}

// Starts idle tasks as a job that is named like their driver, and waits until all run.
void run_many(const Agent& agent, const std::string& driver, int count) {
  const auto task = shell_task("t", driver, kIdle, "logs {\n max_files = 1\n max_file_size = 1\n}");
  run_job(agent, group_job(driver, "batch",
                           "count = " + std::to_string(count) + "\nephemeral_disk { size = 10 }\n" + task));
  const auto all_run = [&] {
    const auto summary = agent.get("/v1/job/" + driver + "/summary").body;
    return summary.find("\"Running\":" + std::to_string(count) + ",") != std::string::npos;
  };
  require(await(all_run, 5min), "tasks of " + driver + " do not run");
}

// The proportional memory of the agent and of its own child processes, without the tasks.
double own_memory_mb(const Agent& agent) {
  double sum = memory_of(agent.pid()).proportional_mb;
  for (const auto pid : descendants(agent.pid()))
    if (command_of(pid).find("nomad executor") != std::string::npos) sum += memory_of(pid).proportional_mb;
  return sum;
}

// A WebSocket text frame of less than 126 bytes, with a mask that changes nothing.
std::string text_frame(const std::string& text) {
  return std::string{'\x81', static_cast<char>(0x80 | text.size()), 0, 0, 0, 0} + text;
}

}  // namespace

void log_capture() {
  const DevNode node;
  std::string lines;
  while (lines.size() < 10'000'000) lines += std::string(99, 'x') + "\n";
  const auto file = node.data.file("lines", lines);
  // The task ends only when all but the content of one pipe is written.
  const double took = seconds_of([&] {
    run_job(node.agent,
            group_job("loud", "batch", shell_task("t", "raw_exec", "cat $(yes " + file + " | head -100)")));
    require(integration::reaches(node.agent, "loud", "complete"), "the task that writes logs failed");
  });
  row("log capture, 1 GB in lines of 100 bytes", 1000 / took, "MB/s");
}

void job_logs() {
  const DevNode node(kLargeNode);
  // 1 MB each.
  const auto task = shell_task("t", "raw_exec", std::string("seq -f %099.0f 10000; ") + kIdle,
                               "logs {\n max_files = 2\n max_file_size = 1\n}");
  run_job(node.agent, group_job("many", "batch", "count = 100\nephemeral_disk { size = 10 }\n" + task));
  const auto all_wrote = [&] {
    return std::ranges::count(node.agent.cli({"job", "logs", "-n=1", "-grep=10000$", "many"}).out, '\n') ==
           100;
  };
  require(await(all_wrote, 2min), "the tasks do not write");
  const double first = seconds_of([&] {
    integration::Socket socket(node.agent.ports().http);
    socket.send("GET /v1/job/many/logs?follow=true&tail=10 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    require(socket.read_until("Text").find("Text") != std::string::npos, "no line comes");
  });
  forget_peak(node.agent.pid());
  const auto before = memory_of(node.agent.pid()).resident_mb;
  const double all = seconds_of([&] {
    require(std::ranges::count(node.agent.cli({"job", "logs", "many"}).out, '\n') == 1'000'000,
            "lines are missing");
  });
  row("job logs -f of 100 instances, first line", 1000 * first, "ms");
  row("job logs of 100 instances, 1,000,000 lines", all, "s");
  row("job logs of 100 instances, growth of the agent", memory_of(node.agent.pid()).peak_mb - before, "MB");
}

void exec_echo() {
  const DevNode server;
  const integration::ExtraClient client(server);
  const auto there = "constraint {\n attribute = \"${node.unique.id}\"\n value = \"" +
                     integration::node_id_of(client.agent) + "\"\n}\n";
  run_job(server.agent, group_job("box", "service", there + shell_task("t", "raw_exec", kIdle)));
  require(integration::reaches(server.agent, "box", "running"), "the task does not run");
  // The command line would connect to the node itself.
  integration::Socket socket(server.agent.ports().http);
  socket.send("GET /v1/client/allocation/" + integration::newest_alloc(server.agent, "box") +
              "/exec?task=t&tty=false&command=%5B%22cat%22%5D HTTP/1.1\r\nHost: 127.0.0.1\r\n"
              "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
              "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
  require(socket.read_until("\r\n\r\n").starts_with("HTTP/1.1 101"), "the server refuses alloc exec");
  std::vector<double> samples;
  for (int i = 0; i < 1000; ++i) {
    const auto line = "\"" + core::to_base64(std::to_string(i) + "\n") + "\"";
    samples.push_back(1000 * seconds_of([&] {
                        socket.send(text_frame("{\"stdin\":{\"data\":" + line + "}}"));
                        require(socket.read_until(line).find(line) != std::string::npos, "there is no echo");
                      }));
  }
  row("alloc exec echo through a server, p50", percentile(samples, 50), "ms");
  row("alloc exec echo through a server, p99", percentile(samples, 99), "ms");
}

void containers() {
  constexpr int kCount = 50;
  const auto& engine = integration::shared_engine();
  if (integration::skipped(engine.missing())) return;
  std::vector<std::string> remove = {"rm", "-f"};
  const double theirs = seconds_of([&] {
    for (int i = 0; i < kCount; ++i) {
      remove.push_back(engine.docker({"run", "-d", "-m", "32m", "busy:1", "/bin/sh", "-c", kIdle}));
      require(!remove.back().empty(), "docker run failed");
    }
  });
  engine.docker(remove);
  const DevNode node(kLargeNode, engine.config());
  const auto before = own_memory_mb(node.agent);
  const double ours = seconds_of([&] { run_many(node.agent, "docker", kCount); });
  row("50 docker tasks submitted until all run", ours, "s");
  row("50 times docker run -d", theirs, "s");
  row("beside each docker task, proportional", (own_memory_mb(node.agent) - before) / kCount, "MB");
  node.agent.remove("/v1/job/docker");
  await([&] { return engine.docker({"ps", "-aq"}).empty(); }, 2min);
}

// A task counts as found when the node tells its use of resources.
void reattach() {
  const auto& engine = integration::shared_engine();
  if (integration::skipped(engine.missing())) return;
  DevNode node(kLargeNode, engine.config());
  auto& agent = node.agent;
  run_many(agent, "docker", 50);
  run_many(agent, "exec", 225);
  run_many(agent, "raw_exec", 225);
  const auto listed = core::json::parse(agent.get("/v1/allocations").body).value();
  std::vector<std::string> targets;
  for (std::size_t i = 0; i < listed.root().size(); ++i)
    targets.push_back("/v1/client/allocation/" +
                      std::string(listed.root().element(i).find("ID").value.string()) + "/stats");
  require(targets.size() == 500, "there are other allocations");
  const auto found = [&](const std::string& target) {
    return agent.get(target).body.find("\"Tasks\":{\"t\"") != std::string::npos;
  };
  const auto find_each = [&](std::size_t step) {
    for (std::size_t i = 0; i < targets.size(); i += step)
      require(await([&] { return found(targets[i]); }), "a task is not found again");
  };
  row("use of resources asked of 500 tasks, one by one", seconds_of([&] { find_each(1); }), "s");
  agent.signal(SIGKILL);
  agent.wait();
  const double up = seconds_of([&] {
    agent.start();
    require(await([&] { return agent.get("/v1/agent/health").status != 0; }), "the agent does not start");
  });
  const double sampled = up + seconds_of([&] { find_each(10); });
  row("agent with 500 tasks restarted until it answers", up, "s", "225 raw_exec, 225 exec, 50 docker");
  row("the same until every tenth task is found", sampled, "s");
  row("the same until all were asked one by one", sampled + seconds_of([&] { find_each(1); }), "s");
  for (const std::string job : {"docker", "exec", "raw_exec"}) agent.remove("/v1/job/" + job);
  await([&] { return engine.docker({"ps", "-aq"}).empty(); }, 2min);
}

void large_artifact() {
  const integration::Directory site;
  std::filesystem::resize_file(site.file("large", ""), 1'000'000'000);
  const auto address = "127.0.0.1:" + std::to_string(integration::free_ports().http);
  const integration::OtherProcess server({"/bin/busybox", "httpd", "-f", "-p", address, "-h", site.path()});
  const auto url = "http://" + address + "/large";
  const auto curl = [&](const std::string& flag) {
    return integration::run({"curl", flag, "-o", site.path() + "/copy", url}).code == 0;
  };
  require(await([&] { return curl("-sfI"); }) && curl("-sf"),
          "the server does not answer");  // fills the cache
  std::filesystem::remove(site.path() + "/copy");
  const double theirs = seconds_of([&] { require(curl("-sf"), "curl failed"); });
  std::filesystem::remove(site.path() + "/copy");
  const DevNode node;
  double peak_mb = 0;
  auto next_look = Clock::now();
  const auto fetched = [&] {
    // A search of all processes takes so long that it would slow the download down.
    if (Clock::now() >= next_look) {
      double sum = 0;
      for (const auto pid : descendants(node.agent.pid()))
        if (command_of(pid).starts_with("nomad artifacts")) sum += memory_of(pid).peak_mb;
      peak_mb = std::max(peak_mb, sum);
      next_look = Clock::now() + 200ms;
    }
    return integration::client_status(node.agent, "large") == "complete";
  };
  const double ours = seconds_of([&] {
    run_job(node.agent,
            group_job("large", "batch",
                      shell_task("t", "raw_exec", "true", "artifact { source = \"" + url + "\" }")));
    require(await(fetched, 2min), "the artifact was not fetched");
  });
  row("artifact of 1 GB, job submitted until its task has run", 1000 / ours, "MB/s");
  row("the same file with curl", 1000 / theirs, "MB/s");
  row("processes that fetch it, resident (peak)", peak_mb, "MB");
}

}  // namespace bench

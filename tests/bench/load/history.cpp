// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/history.h"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <set>
#include <string>

#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

namespace bench {
namespace {

constexpr std::uint64_t kUpdatedJobs = 2000, kWritesARound = 20'000;

struct RetainingServer {
  explicit RetainingServer(const std::string& retention)
      : agent({.arguments = {},
               .config = "bind_addr = \"127.0.0.1\"\nserver { enabled = true bootstrap_expect = 1 "
                         "heartbeat_grace = \"24h\" "
                         "log_retention_size = \"100GiB\" log_retention = \"" +
                         retention +
                         "\" }\nlimits { rpc_max_conns_per_client = 0 http_max_conns_per_client = 0 "
                         "}\nlog_level = \"WARN\"\n",
               .data_dir = data.path(),
               .ports = {},
               .patience = std::chrono::seconds(120)}) {
    start();
    rpc_load(agent.ports().rpc, 200, 16, [](std::uint64_t number) {
      return RpcRequest{core::server::RegisterNode::kMethod,
                        core::to_compact_json(core::server::RegisterNode{node(number)})};
    });
  }
  void start() {
    agent.start();
    integration::await([&] { return agent.get("/v1/jobs?prefix=none").status == 200; });
  }
  // Each write is a new version, for which the job's allocation is updated in place.
  Rate write(std::uint64_t count) {
    return http_load(agent.ports().http, count, 64, [this](std::uint64_t) {
      const auto number = written++;
      return HttpRequest{
          "/v1/jobs", version_of("updated-" + std::to_string(number % kUpdatedJobs), number / kUpdatedJobs)};
    });
  }
  static std::string version_of(const std::string& id, std::uint64_t version) {
    auto job = integration::api_job(id, "sleep 1000", 10);
    return job.insert(job.find("\"ID\""), "\"Priority\":" + std::to_string(10 + version % 80) + ",");
  }

  integration::Directory data;
  integration::Agent agent;
  std::uint64_t written = 0;
};

// The sizes of the files with this ending; of marks also their indexes.
double bytes_of_files(const integration::Directory& data, const std::string& extension,
                      std::set<std::uint64_t>* indexes = nullptr) {
  double bytes = 0;
  for (const auto* directory : {"/server/history", "/server/log", "/server/snapshots"})
    for (const auto& file : std::filesystem::directory_iterator(data.path() + directory)) {
      std::error_code moved;
      const auto size = file.file_size(moved);
      if (moved || file.path().extension() != extension) continue;
      bytes += static_cast<double>(size);
      if (indexes != nullptr) indexes->insert(std::stoull(file.path().filename()));
    }
  return bytes;
}

// Files of a day ago are not in the kernel's cache any more.
void drop_from_cache(const std::string& directory) {
  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    const int file = ::open(entry.path().c_str(), O_RDONLY | O_CLOEXEC);
    if (file < 0) continue;
    ::fdatasync(file);
    ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
    ::close(file);
  }
}

void time_request(const integration::Agent& agent, const std::string& what, const std::string& target) {
  const auto begun = Clock::now();
  const auto answer = agent.get(target);
  row(what, Seconds(Clock::now() - begun).count() * 1000, "ms",
      answer.status == 200 ? std::to_string(answer.body.size()) + " bytes" : "FAILED " + answer.body);
}

void history_of(std::uint64_t entries) {
  RetainingServer server("24h");
  auto& agent = server.agent;
  std::uint64_t last = 0;
  // Enough that the mark before which the state is asked for is that long ago.
  for (std::uint64_t round = 0; last < entries + 3 * 65536; ++round) {
    for (std::uint64_t part = 0; part < 4; ++part) {
      server.write(kWritesARound / 4);
      last = agent.put("/v1/jobs", RetainingServer::version_of("watched", 4 * round + part)).index;
    }
    agent.put("/v1/system/gc", "");
  }
  agent.signal(SIGTERM);
  agent.wait();
  std::set<std::uint64_t> marks;
  const auto among = " among " + std::to_string(entries / 1'000'000) + " M entries";
  row("disk per entry: log" + among, bytes_of_files(server.data, ".seg") / static_cast<double>(last), "B");
  row("disk per entry: marks" + among, bytes_of_files(server.data, ".db", &marks) / static_cast<double>(last),
      "B");
  row("disk per entry: index" + among, bytes_of_files(server.data, ".idx") / static_cast<double>(last), "B");
  server.start();
  drop_from_cache(server.data.path() + "/server/history");
  time_request(agent, "history of a job" + among + ", from the disk",
               "/v1/history/changes/watched?per_page=10000");
  time_request(agent, "history of a job" + among + ", again", "/v1/history/changes/watched?per_page=10000");
  time_request(agent, "why of a job" + among, "/v1/history/why/watched");
  // The worst case: all entries between two marks are applied.
  const auto at = "/v1/job/watched?at=" + std::to_string(*std::next(marks.begin()) - 1);
  time_request(agent, "state just before an old mark" + among + ", cold", at);
  time_request(agent, "state just before an old mark" + among + ", again", at);
  const auto between = (*std::next(marks.begin()) + *std::next(marks.begin(), 2)) / 2;
  time_request(agent, "state midway between two old marks" + among + ", cold",
               "/v1/job/watched?at=" + std::to_string(between));
  row("most memory with an earlier state" + among, memory_of(agent.pid()).peak_mb, "MB");
}

}  // namespace

void writes_with_history() {
  for (const std::string retention : {"0s", "24h"}) {
    RetainingServer server(retention);
    server.write(kUpdatedJobs);
    const auto before = cpu_of(server.agent.pid());
    const auto rate = server.write(2 * kWritesARound);
    const auto what = "updates of jobs, 64 connections, log_retention " + retention;
    row(what, rate.per_second, "/s", "failed " + std::to_string(rate.failed));
    row(what + ", server CPU each",
        (cpu_of(server.agent.pid()) - before).count() / static_cast<double>(rate.answered) * 1e6, "us");
  }
}

void history_of_a_million() { history_of(1'000'000); }
void history_of_ten_million() { history_of(10'000'000); }

}  // namespace bench

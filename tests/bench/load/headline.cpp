// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/headline.h"

#include <csignal>
#include <format>
#include <list>
#include <optional>

#include "core/model/alloc/job_summary.h"
#include "tests/bench/load/cluster.h"
#include "tests/bench/load/placing.h"

namespace bench {
namespace {

using namespace std::chrono_literals;
using integration::await;

constexpr std::chrono::seconds kWarmUp = 1s, kLoadLasts = 3s;
constexpr std::uint64_t kUnlimited = 1'000'000'000;

HttpRequest small_service(const std::string& id, std::uint64_t count) {
  return {"/v1/jobs",
          std::format(R"({{"Job":{{"ID":"{0}","Name":"{0}","Type":"service","Datacenters":["dc1"],)"
                      R"("TaskGroups":[{{"Name":"g","Count":{1},"EphemeralDisk":{{"SizeMB":10}},)"
                      R"("Tasks":[{{"Name":"t","Driver":"raw_exec","Config":{{"command":"/bin/true"}},)"
                      R"("LogConfig":{{"MaxFiles":1,"MaxFileSizeMB":1}},)"
                      R"("Resources":{{"CPU":50,"MemoryMB":50}}}}]}}]}}}})",
                      id, count)};
}

// A cluster with one job. Each measurement returns its figure.
class Api : public Round {
 public:
  explicit Api(Cluster::Kind kind) : cluster(kind, *this) {
    const auto job = small_service("read", 0);
    expect(User(cluster.api(cluster.leader())).ask(job.target, job.body).ok(), "registering a job");
  }

  struct Load {
    double per_second = 0, cpu_us_each = 0;  // the time of all servers
  };

  Load reads(std::size_t server) {
    return load(cluster.api(server), 16, [](auto) { return HttpRequest{"/v1/job/read", ""}; });
  }

  // The jobs have no instances, so that a growing queue of blocked evaluations plays no part.
  Load registrations(std::size_t server, std::size_t connections) {
    return load(cluster.api(server), connections,
                [&](auto) { return small_service("job-" + std::to_string(jobs_++), 0); });
  }

  // The server's processor time for a connection with one read, in milliseconds.
  double new_connection(const Target& target) {
    const auto pid = cluster.server(cluster.leader()).pid();
    const auto before = cpu_of(pid);
    const auto rate = http_load(
        target, scaled(400), 1,
        [](auto) {
          return HttpRequest{"/v1/job/read", "", true};
        },
        kLoadLasts);
    expect(rate.failed == 0, "reading on new connections");
    return (cpu_of(pid) - before).count() * 1000 / static_cast<double>(rate.answered);
  }

  // The median, in milliseconds.
  double job_status(std::size_t server) {
    std::vector<double> samples;
    while (samples.size() < 21) {
      const auto begun = Clock::now();
      const auto output = cluster.command(server, {"job", "status"});
      samples.push_back(seconds_since(begun) * 1000);
      expect(output.ok && count_of(output.text, "read") > 0, "`job status`");
    }
    return percentile(samples, 50);
  }

  void add_load(const std::string& what, const Load& measured) const {
    add(what, measured.per_second, "/s");
    add(what + ", servers' CPU each", measured.cpu_us_each, "us");
  }

  Cluster cluster;

 private:
  // The clock starts after a second, in which the connections are opened.
  Load load(const Target& target, std::size_t connections,
            const std::function<HttpRequest(std::uint64_t)>& make) {
    Seconds cpu_before{};
    auto begun = Clock::now() + kWarmUp;
    std::optional<std::uint64_t> uncounted;
    const auto rate = http_load(
        target, kUnlimited, connections,
        [&](std::uint64_t number) {
          if (!uncounted && number >= connections && Clock::now() >= begun) {
            uncounted = number + 1 - connections;  // those that are answered
            cpu_before = cluster.cpu();
            begun = Clock::now();
          }
          return make(number);
        },
        kWarmUp + kLoadLasts);
    if (!expect(rate.failed == 0 && uncounted, "answering all requests")) return {};
    const auto counted = static_cast<double>(rate.answered - *uncounted);
    return {counted / seconds_since(begun), (cluster.cpu() - cpu_before).count() * 1e6 / counted};
  }

  std::uint64_t jobs_ = 0;
};

void measure_secured(Cluster::Kind kind) {
  Api api(kind);
  const auto leader = api.cluster.leader(), follower = api.cluster.follower();
  const std::vector<std::pair<std::string, std::size_t>> servers{{"leader", leader}, {"follower", follower}};
  for (const auto& [role, server] : servers)
    api.add_load("secured: reads of one job, 16 connections, " + role, api.reads(server));
  api.add("secured: server's CPU for a new TLS connection", api.new_connection(api.cluster.api(leader)),
          "ms");
  api.add("secured: server's CPU for a resumed TLS connection",
          api.new_connection(api.cluster.resuming_api(leader)), "ms");
  for (const auto& [role, server] : servers)
    api.add("secured: `nomad job status`, " + role, api.job_status(server), "ms");
  for (const auto& [role, server] : servers)
    api.add_load("secured: jobs registered, 1 connection, " + role, api.registrations(server, 1));
  for (const auto& [role, server] : servers)
    api.add_load("secured: jobs registered, 64 connections, " + role, api.registrations(server, 64));
}

// Real clients, since HashiCorp Nomad does not understand played ones. They are stopped once they are ready,
// so they get allocations and start none.
class StoppedClients {
 public:
  StoppedClients(const Cluster& cluster, std::uint64_t count, Round& round) {
    while (agents_.size() < count) {
      const auto name = "client-" + std::to_string(agents_.size());
      agents_
          .emplace_back(integration::Agent::Options{
              .arguments = {},
              .config = "name = \"" + name + "\"\n" +
                        cluster.client_config("  cpu_total_compute = 1000000\n  memory_total_mb = 1000000\n"),
              .data_dir = data_.path() + "/" + name,
              .ports = {}})
          .start();
    }
    User user(cluster.api(cluster.leader()));
    const auto all_ready = [&] {
      const auto nodes = user.ask("/v1/nodes").body;
      return count_of(nodes, R"("Status":"ready")") == count && count_of(nodes, R"("Healthy":true)") >= count;
    };
    round.expect(await(all_ready, 2min), "starting the clients");
    for (auto& agent : agents_) agent.signal(SIGSTOP);
  }
  ~StoppedClients() {
    for (auto& agent : agents_) agent.signal(SIGKILL);
  }

 private:
  integration::Directory data_;
  std::list<integration::Agent> agents_;
};

bool is_placed(User& user, const std::string& job, std::uint64_t count) {
  auto summary = core::from_json<core::model::JobSummary>(user.ask("/v1/job/" + job + "/summary").body);
  return summary.ok() && summary->summary["g"].starting == static_cast<std::int64_t>(count);
}

}  // namespace

void secured() { measure_secured(Cluster::Kind::initialized); }
void portable() { measure_secured(Cluster::Kind::portable); }

void plain() {
  Api api(Cluster::Kind::plain);
  api.add_load("one plain server: reads of one job, 16 connections", api.reads(0));
  api.add("one plain server: `nomad job status`", api.job_status(0), "ms");
  api.add_load("one plain server: jobs registered, 1 connection", api.registrations(0, 1));
  api.add_load("one plain server: jobs registered, 64 connections", api.registrations(0, 64));
}

void first_list() {
  constexpr std::uint64_t kEach = 100;
  const auto jobs = scaled(40);
  Round round;
  const Cluster cluster(Cluster::Kind::portable, round, "  heartbeat_grace = \"1h\"\n");
  const StoppedClients clients(cluster, jobs, round);
  User at_leader(cluster.api(cluster.leader())), at_follower(cluster.api(cluster.follower()));
  for (auto* user : {&at_leader, &at_follower}) user->ask("/v1/jobs");  // opens its connection
  const auto id = [](std::uint64_t number) { return "job-" + std::to_string(number); };
  const auto rate = http_load(cluster.api(cluster.leader()), jobs, 16,
                              [&](std::uint64_t number) { return small_service(id(number), kEach); });
  round.expect(rate.failed == 0, "registering the jobs");
  for (std::uint64_t number = 0; number < jobs && round.valid(); ++number)
    round.expect(await([&] { return is_placed(at_leader, id(number), kEach); }, 2min), "placing the jobs");
  const auto list = [&](const std::string& role, User& user) {
    const auto begun = Clock::now();
    const auto answer = user.ask("/v1/allocations");
    const auto took = seconds_since(begun);
    round.expect(count_of(answer.body, "\"ClientStatus\"") == jobs * kEach, "listing the allocations");
    round.add("secured: first list after " + with_commas(jobs * kEach) + " allocations were placed, " + role,
              took * 1000, "ms");
  };
  list("leader", at_leader);
  list("follower", at_follower);
  const auto node = text_member(at_leader.ask("/v1/job/job-0/allocations").body, "NodeID");
  for (const auto& one : {std::pair<std::string, std::string>{"job", "job-0"}, {"node", node}}) {
    const HttpRequest request{"/v1/" + one.first + "/" + one.second + "/allocations", ""};
    const auto reads = http_load(
        cluster.api(cluster.leader()), kUnlimited, 8, [&](auto) { return HttpRequest(request); }, kLoadLasts);
    round.expect(reads.failed == 0, "reading allocations");
    round.add("secured: repeated reads of a " + one.first + "'s allocations, in allocations",
              reads.per_second *
                  static_cast<double>(count_of(at_leader.ask(request.target).body, "\"ClientStatus\"")),
              "/s");
  }
}

void quick() {
  {
    Api api(Cluster::Kind::portable);
    const auto leader = api.cluster.leader(), follower = api.cluster.follower();
    api.add("secured: reads of one job, 16 connections, follower", api.reads(follower).per_second, "/s");
    api.add("secured: server's CPU for a new TLS connection", api.new_connection(api.cluster.api(leader)),
            "ms");
    api.add("secured: `nomad job status`, follower", api.job_status(follower), "ms");
    api.add("secured: jobs registered, 64 connections, leader", api.registrations(leader, 64).per_second,
            "/s");
  }
  quick_placement();
}

}  // namespace bench

// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/year.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <csignal>
#include <deque>
#include <filesystem>
#include <format>
#include <mutex>
#include <thread>

#include "core/base/fields.h"
#include "tests/bench/load/clients.h"
#include "tests/bench/load/cluster.h"
#include "tests/bench/load/played_tasks.h"

namespace bench {
namespace {

using namespace std::chrono_literals;
using integration::await;

constexpr auto kYearPatience = 10min;
constexpr std::uint64_t kInstances = 2, kEarlierVersions = 3;
constexpr auto kRestLasts = 20s, kUpdatesLast = 40s;
constexpr auto kBetweenUpdates = 200ms;
constexpr std::size_t kDeployers = 8;

// One job in ten is in the cluster network, and one in 200 is a problem.
std::string job_id(std::uint64_t number) {
  return (number % 10 == 3 ? kMeshJobs : number % 200 == 7 ? kAilingJobs : "app-") + std::to_string(number);
}

std::string year_job(std::uint64_t number, std::uint64_t version, std::uint64_t count = kInstances) {
  const auto id = job_id(number);
  return std::format(
      R"({{"Job":{{"ID":"{0}","Type":"service","Datacenters":["dc1"],"TaskGroups":[{{"Name":"g","Count":{1},)"
      R"("Update":{{"MaxParallel":1,"MinHealthyTime":1000000000,"AutoRevert":true}},)"
      R"("Networks":[{{"Mode":"{2}","DynamicPorts":[{{"Label":"http"}}]}}],)"
      R"("Services":[{{"Name":"{0}","Provider":"nomad","PortLabel":"http","Checks":[{{"Name":"ready",)"
      R"("Type":"http","Path":"/health","Interval":10000000000,"Timeout":2000000000}}]}}],)"
      R"("Tasks":[{{"Name":"t","Driver":"exec","Config":{{"command":"/opt/{0}/{3}/serve"}},)"
      R"("Env":{{"LOG_LEVEL":"info"}},"Resources":{{"CPU":500,"MemoryMB":768}}}}]}}]}}}})",
      id, count, id.starts_with(kMeshJobs) ? "cluster" : "host", version);
}

// Users who run `nomad job run` with a new version of one job after the other, at a fixed rate.
class Updates {
 public:
  // `next` counts the updates of the whole scenario, so that each has a version of its own.
  Updates(const Cluster& cluster, std::vector<std::size_t> servers, std::uint64_t jobs,
          std::atomic<std::uint64_t>& next)
      : cluster_(cluster), servers_(std::move(servers)), jobs_(jobs), next_(next), first_(next) {
    while (users_.size() < kDeployers)
      users_.emplace_back([this](const std::stop_token& stop) { run(stop); });
  }

  struct Result {
    std::vector<double> milliseconds;  // from the start of each command until its first placement
    std::uint64_t failed = 0;
  };
  Result finish() {
    for (auto& user : users_) user.request_stop();
    users_.clear();
    return result_;
  }

 private:
  // The time counts from when the command was due, so that users who wait hide no delay.
  void run(const std::stop_token& stop) {
    std::deque<User> kept;
    for (const auto server : servers_) kept.emplace_back(cluster_.api(server)).ask("/v1/status/leader");
    while (!stop.stop_requested()) {
      const auto number = next_++;
      const auto turn = number % servers_.size();
      const auto job = year_job(number * 7919 % jobs_, 100 + number);
      const auto file = files_.file(std::to_string(number) + ".json", job);
      const auto due = begun_ + kBetweenUpdates * static_cast<std::int64_t>(number - first_);
      std::this_thread::sleep_until(due);
      const auto output = cluster_.command(servers_[turn], {"job", "run", "-json", "-detach", file});
      const bool placed = output.ok && await_placement(kept[turn], output.text);
      if (!placed) std::fprintf(stderr, "an update was not placed: %s\n", output.text.c_str());
      const std::lock_guard lock(mutex_);
      placed ? result_.milliseconds.push_back(seconds_since(due) * 1000) : void(++result_.failed);
    }
  }

  static bool await_placement(User& user, const std::string& output) {
    constexpr std::string_view kLabel = "Evaluation ID: ";
    const auto at = output.find(kLabel);
    if (at == output.npos) return false;
    const auto path =
        "/v1/evaluation/" + output.substr(at + kLabel.size(), 36) + "/allocations?wait=5s&index=";
    const auto begun = Clock::now();
    for (User::Answer answer; Clock::now() - begun < 30s;) {
      answer = user.ask(path + std::to_string(answer.index));
      if (!answer.ok()) std::fprintf(stderr, "%s: %d %s\n", path.c_str(), answer.status, answer.body.c_str());
      if (!answer.ok() || count_of(answer.body, "\"NodeID\"") > 0) return answer.ok();
    }
    return false;
  }

  const Cluster& cluster_;
  std::vector<std::size_t> servers_;
  std::uint64_t jobs_;
  std::atomic<std::uint64_t>& next_;
  std::uint64_t first_;
  Clock::time_point begun_ = Clock::now() + 1s;
  integration::Directory files_;
  std::mutex mutex_;
  Result result_;
  std::vector<std::jthread> users_;
};

// Makes this process's connections to the port drop all that arrives. The kernel of a stopped process would
// still answer TCP keepalives, which that of a lost machine does not. Returns false if it cannot.
bool lose_packets_from(int port) {
  sock_filter drop{BPF_RET | BPF_K, 0, 0, 0};
  const sock_fprog program{1, &drop};
  bool all = true;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    const int socket = std::stoi(entry.path().filename());
    sockaddr_in peer{};
    socklen_t size = sizeof peer;
    if (::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0 && peer.sin_family == AF_INET &&
        ntohs(peer.sin_port) == port)
      all = ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0 && all;
  }
  return all;
}

class Year : public Round {
 public:
  void run() {
    for (const auto phase : {&Year::join_nodes, &Year::run_jobs, &Year::rest, &Year::update,
                             &Year::lose_leader, &Year::reconnect})
      if (valid()) (this->*phase)();
    if (!valid()) add("year", 0, "");
  }

 private:
  void announce(const char* phase) const {
    std::fprintf(stderr, "year, after %.0f s and %.0f s of the servers' CPU: %s\n", seconds_since(begun_),
                 cluster_.cpu().count(), phase);
  }

  std::string get(const std::string& path) const {
    return User(cluster_.managed_api(cluster_.follower())).ask(path).body;
  }

  // For conditions that cost the servers something to answer.
  static bool await_slowly(const std::function<bool()>& condition) {
    return await([&] { return condition() || (std::this_thread::sleep_for(500ms), false); }, kYearPatience);
  }

  void join_nodes() {
    announce("nodes join");
    const auto range = core::model::Ipv4Range::parse(text_member(get("/v1/cluster/network"), "Range"));
    auto certificates = cluster_.certify_clients(nodes_);
    if (!expect(range.has_value(), "switching on the cluster network") || !valid()) return;
    clients_.emplace(Clients::Options{.rpc_ports = cluster_.rpc_ports(),
                                      .count = nodes_,
                                      .tls = std::move(certificates),
                                      .network = range});
    expect(await([&] { return clients_->counts().connected >= nodes_; }, kYearPatience) && await_slowly([&] {
             return count_of(get("/v1/cluster/network"), R"("State":"ready")") == nodes_;
           }),
           "connecting the clients");
  }

  // The earlier versions have no instances, which would have been collected long ago. One job in ten also has
  // a recent update, whose stopped instances are still there.
  void run_jobs() {
    auto api = cluster_.api(cluster_.leader());
    api.retries = 3;  // three servers at full load on one machine may hold an election
    announce("earlier versions");
    const auto earlier = http_load(api, jobs_ * kEarlierVersions, 64, [&](std::uint64_t number) {
      return HttpRequest{"/v1/jobs", year_job(number % jobs_, number / jobs_, 0)};
    });
    if (!expect(earlier.failed == 0, "registering the earlier versions")) return;
    std::uint64_t instances = 0;
    const auto deploy = [&](std::uint64_t jobs, std::uint64_t version) {
      const auto rate = http_placements(
          api, jobs, 64,
          [&](std::uint64_t number) {
            return HttpRequest{"/v1/jobs", year_job(number, version)};
          },
          kYearPatience);
      instances += jobs * kInstances;
      return expect(rate.failed == 0 &&
                        await([&] { return clients_->counts().healthy >= instances; }, kYearPatience) &&
                        await_slowly([&] { return deployments_are_over(); }),
                    "deploying the jobs");
    };
    announce("current versions");
    if (!deploy(jobs_, kEarlierVersions)) return;
    announce("recent updates");
    if (!deploy(jobs_ / 10, kEarlierVersions + 1)) return;
    clients_->follow_network();
    expect(await([&] { return clients_->counts().following == nodes_; }, kYearPatience),
           "following the network");
  }

  bool deployments_are_over() const {
    return get("/v1/deployments?per_page=1&filter=Status%3D%3D%22running%22").starts_with("[]");
  }

  // Adds the rows of the servers' processor time during `work`.
  void add_cpu(const std::string& what, const std::function<void()>& work) {
    const auto leader = cluster_.server(cluster_.leader()).pid();
    const auto begun = Clock::now();
    const auto all_before = cluster_.cpu(), leader_before = cpu_of(leader);
    work();
    const auto of_leader = (cpu_of(leader) - leader_before).count(),
               of_all = (cluster_.cpu() - all_before).count();
    const auto percent = 100 / seconds_since(begun);
    add(what + ", leader's CPU of a core", of_leader * percent, "%");
    add(what + ", a follower's CPU of a core", (of_all - of_leader) / 2 * percent, "%");
  }

  void rest() {
    std::this_thread::sleep_for(10s);  // the leader judges the last changes, and the database catches up
    // The first of the hourly backups comes soon after the start, and is no part of the rest.
    expect(await_slowly([&] { return !text_member(get("/v1/cluster/backup"), "Where").empty(); }),
           "the backup");
    const auto problems = count_of(get("/v1/problems"), std::string("\"Name\":\"") + kAilingJobs);
    expect(problems > 0, "finding the jobs whose checks fail");
    expect(cluster_.await_voters(), "finding the leader");
    announce("at rest");
    add_cpu(what_ + "at rest", [] { std::this_thread::sleep_for(kRestLasts); });
    add(what_ + "leader's memory", memory_of(cluster_.server(cluster_.leader()).pid()).resident_mb, "MB");
    add(what_ + "jobs that are a problem", static_cast<double>(problems), "");
  }

  void update() {
    announce("rolling updates");
    Updates::Result result;
    add_cpu(what_ + "5 updates a second", [&] {
      Updates updates(cluster_, {0, 1, 2}, jobs_, updates_);
      std::this_thread::sleep_for(kUpdatesLast);
      result = updates.finish();
    });
    expect(result.failed == 0, "placing " + std::to_string(result.failed) + " updates");
    add(what_ + "`job run` until placement, p50", percentile(result.milliseconds, 50), "ms");
    add(what_ + "`job run` until placement, p99", percentile(result.milliseconds, 99), "ms");
  }

  // A client is back when a server that is left has sent it its assignment. The updates go on meanwhile.
  void lose_leader() {
    if (!expect(cluster_.await_voters(), "finding the leader")) return;
    const auto lost = cluster_.leader(), one = cluster_.follower(), other = (lost + 2) % 3;
    const auto& counts = clients_->counts();
    Updates updates(cluster_, {one, other}, jobs_, updates_);
    User user(cluster_.api(one));
    user.ask("/v1/status/leader");  // opens its connection
    announce("the leader's machine is lost");
    const auto cut_off = counts.watching[lost].load();
    const auto cpu_before = cluster_.cpu();
    const auto begun = Clock::now();
    cluster_.server(lost).signal(SIGSTOP);
    expect(lose_packets_from(cluster_.rpc_ports()[lost]), "dropping the leader's packets");
    expect(await([&] { return user.ask("/v1/jobs", year_job(jobs_, 0, 0)).ok(); }, kYearPatience),
           "the election");
    const auto what = what_ + "leader's machine lost, ";
    add(what + "until a write succeeds", seconds_since(begun), "s");
    expect(await([&] { return counts.watching[one] + counts.watching[other] == nodes_; }, kYearPatience),
           "the return of the clients");
    add(what + "until all clients are back", seconds_since(begun), "s");
    add(what + "servers' CPU until then", (cluster_.cpu() - cpu_before).count(), "s");
    add(what + "clients that it had", static_cast<double>(cut_off), "");
    updates.finish();
    add(what + "nodes falsely down",
        static_cast<double>(counts.revived + count_of(get("/v1/nodes"), R"("Status":"down")")), "");
    cluster_.server(lost).signal(SIGKILL);
    cluster_.server(lost).wait();
  }

  // The worst case of handshakes: no client keeps its connection.
  void reconnect() {
    expect(await_slowly([&] { return deployments_are_over(); }), "ending the deployments");
    announce("all clients connect again");
    const auto& counts = clients_->counts();
    const auto wanted = counts.connected + nodes_;
    const auto cpu_before = cluster_.cpu();
    const auto begun = Clock::now();
    clients_->reconnect();
    const auto all_back = [&] {
      return counts.connected >= wanted &&
             counts.watching[0] + counts.watching[1] + counts.watching[2] == nodes_;
    };
    expect(await(all_back, kYearPatience), "reconnecting");
    add(what_ + "all connect again at once, until they are back", seconds_since(begun), "s");
    add(what_ + "all connect again at once, servers' CPU", (cluster_.cpu() - cpu_before).count(), "s");
  }

  const Clock::time_point begun_ = Clock::now();
  const std::uint64_t nodes_ = scaled(5000), jobs_ = std::max<std::uint64_t>(scaled(20'000), 200);
  const std::string what_ = with_commas(nodes_) + " nodes, " + with_commas(jobs_) + " jobs: ";
  Cluster cluster_{Cluster::Kind::initialized, *this, "", nodes_};
  std::optional<Clients> clients_;
  std::atomic<std::uint64_t> updates_ = 0;
};

}  // namespace

void after_a_year() { Year().run(); }

}  // namespace bench

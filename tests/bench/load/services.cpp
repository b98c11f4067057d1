// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/services.h"

#include <sys/resource.h>

#include <cstdio>
#include <memory>
#include <thread>

#include "core/base/fields.h"
#include "core/server/queries/query_wire.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "net/uv/timer.h"
#include "net/uv/udp.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"
#include "tests/integration/harness/jobs.h"
#include "tests/support/dns_text.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace std::chrono_literals;
using integration::Agent;
using integration::await;

constexpr std::uint64_t kInstances = 10, kServicesPerAlloc = 100, kWatchers = 1000, kChanges = 10;

// Consul and container engines of this machine are not asked.
std::string isolated() {
  return "log_level = \"ERROR\"\nconsul {\n  address = \"127.0.0.1:" +
         std::to_string(integration::free_ports().http) +
         "\"\n  auto_advertise = false\n  server_auto_join = false\n  client_auto_join = false\n}\n"
         "client {\n  options = { \"driver.allowlist\" = \"raw_exec\" }\n}\n";
}

template <class Command>
RpcRequest request_of(const Command& command) {
  return {Command::kMethod, core::to_compact_json(command)};
}

struct Placed {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Placed::id);
  }
};

// A server with one played node. Its allocations register the services "s0", "s1" and so on.
class Catalogue {
 public:
  Catalogue(std::uint64_t registrations, const std::string& config)
      : agent({.arguments = {},
               .config = "server { enabled = true bootstrap_expect = 1 min_heartbeat_ttl = \"10m\" }\n"
                         "limits { rpc_max_conns_per_client = 0 }\n" +
                         isolated() + config,
               .data_dir = data_.path(),
               .ports = {}}) {
    agent.start();
    await([&] { return agent.get("/v1/status/leader").status == 200; });
    place(registrations / kServicesPerAlloc);
    const auto rate = rpc_load(agent.ports().rpc, allocs_.size(), 8, [&](std::uint64_t alloc) {
      auto command = update();
      for (std::uint64_t i = 0; i < kServicesPerAlloc; ++i)
        command.services.push_back(registration(alloc, alloc / kInstances * kServicesPerAlloc + i));
      return request_of(command);
    });
    if (rate.failed > 0) std::printf("services were not registered:\n%s\n", agent.log().c_str());
  }

  // Gives an instance of "s0" another address.
  cs::UpdateServices move(const std::string& address) const {
    auto command = update();
    command.services.push_back(registration(0, 0));
    command.services[0].address = address;
    return command;
  }

 private:
  void place(std::uint64_t count) {
    rpc_load(agent.ports().rpc, 1, 1, [&](auto) { return request_of(cs::RegisterNode{node_}); });
    auto job = integration::api_job("many", "sleep 1");
    job.replace(job.find("\"Count\":1"), 9, "\"Count\":" + std::to_string(count));
    agent.put("/v1/jobs", job);
    await([&] {
      const auto listed = core::from_json<std::vector<Placed>>(agent.get("/v1/job/many/allocations").body);
      if (listed.ok()) allocs_ = *listed;
      return allocs_.size() == count;
    });
    if (allocs_.size() == count) return;
    std::printf("the allocations were not placed:\n%s\n", agent.log().c_str());
    allocs_.resize(count);
  }
  cs::UpdateServices update() const {
    return {.node = node_.id, .secret_id = node_.secret_id, .whole = false, .services = {}, .removed = {}};
  }
  core::model::ServiceRegistration registration(std::uint64_t alloc, std::uint64_t service) const {
    core::model::ServiceRegistration out;
    out.alloc_id = {allocs_[alloc].id};
    out.service_name = "s" + std::to_string(service);
    out.id = core::model::services_prefix(out.alloc_id) + "group-g-" + out.service_name + "-http";
    out.tags = {"http", "v1"};
    out.address = "10.0." + std::to_string(alloc / 250) + "." + std::to_string(alloc % 250 + 1);
    out.port = 20000 + static_cast<std::int64_t>(service % kServicesPerAlloc);
    return out;
  }

  integration::Directory data_;
  core::model::Node node_ = node(1);
  std::vector<Placed> allocs_;

 public:
  Agent agent;
};

// Clients that watch "s0" as their templates would, each over its own connection.
class WatchingClients {
 public:
  explicit WatchingClients(const Catalogue& catalogue)
      : catalogue_(catalogue), limit_(loop_, [this] { loop_.stop(); }) {
    for (std::uint64_t i = 0; i <= kWatchers; ++i)
      pools_.push_back(std::make_unique<net::rpc::ClientPool>(
          loop_,
          net::rpc::PoolOptions{
              .hello = {.role = net::rpc::Role::client, .cluster = "global", .name = "load", .version = "0"},
              .dial_timeout = 60s},
          core::Rng(i)));
    for (std::uint64_t i = 0; i < kWatchers; ++i) watch(*pools_[i], 0);
    run_for(10s);
  }

  // The milliseconds from sending a change until each client has it.
  std::vector<double> change(const std::string& address) {
    run_for(100ms);  // until all wait again
    samples_.clear();
    address_ = address;
    sent_ = Clock::now();
    auto request = request_of(catalogue_.move(address));
    pools_.back()->request({server()}, request.method, std::move(request.body), {}, [](auto) {});
    run_for(1s);
    return samples_;
  }

 private:
  net::uv::Address server() const {
    return {"127.0.0.1", static_cast<std::uint16_t>(catalogue_.agent.ports().rpc)};
  }
  void run_for(core::Duration most) {
    limit_.arm(loop_.now() + most);
    loop_.run();
  }
  void watch(net::rpc::ClientPool& pool, std::uint64_t index) {
    cs::Query query{.request = cs::GetService{"s0"}, .stale = true, .min_index = index, .wait = 5min};
    pool.request({server()}, cs::Query::kMethod, core::to_compact_json(cs::to_wire(query)), {.timeout = 6min},
                 [this, &pool](const core::Result<core::Bytes>& body) {
                   const auto reply = body.ok() ? core::from_json<cs::QueryReply>(*body) : body.error();
                   if (!reply.ok()) return;
                   if (reply->json.find(address_) != std::string::npos)
                     samples_.push_back(Seconds(Clock::now() - sent_).count() * 1000);
                   if (samples_.size() == kWatchers) loop_.stop();
                   watch(pool, reply->index.value);
                 });
  }

  const Catalogue& catalogue_;
  net::uv::Loop loop_;
  std::string address_;
  Clock::time_point sent_;
  std::vector<double> samples_;
  net::uv::Timer limit_;
  std::vector<std::unique_ptr<net::rpc::ClientPool>> pools_;  // the last one sends the changes
};

// Keeps `in_flight` questions open for some time. A question's id is its place among them.
Rate dns_load(int port, std::size_t in_flight, const std::vector<core::Bytes>& questions,
              core::Duration time) {
  net::uv::Loop loop;
  std::vector<Clock::time_point> sent(in_flight);
  std::vector<double> samples;
  std::uint64_t failed = 0;
  std::optional<net::uv::UdpSocket> socket;
  const auto ask = [&](unsigned char place) {
    auto question = questions[(samples.size() + place) % questions.size()];
    question[0] = static_cast<char>(place);
    sent[place] = Clock::now();
    if (!socket->send({"127.0.0.1", static_cast<std::uint16_t>(port)}, question).ok()) ++failed;
  };
  socket.emplace(net::uv::UdpSocket::bind(loop, {"127.0.0.1", 0}, [&](core::ByteView reply, const auto&) {
                   const auto place = static_cast<unsigned char>(reply[0]);
                   samples.push_back(Seconds(Clock::now() - sent[place]).count() * 1000);
                   if (static_cast<unsigned char>(reply[7]) != kInstances) ++failed;  // the number of answers
                   ask(place);
                 }).value());
  for (std::size_t place = 0; place < in_flight; ++place) ask(static_cast<unsigned char>(place));
  net::uv::Timer end(loop, [&] { loop.stop(); });
  end.arm(loop.now() + time);
  loop.run();
  return {static_cast<double>(samples.size()) / Seconds(time).count(), percentile(samples, 50),
          percentile(samples, 99), failed};
}

std::string job_of_templates(int tasks, int templates) {
  std::string out = "job \"idle\" {\n group \"g\" {\n";
  for (int task = 0; task < tasks; ++task) {
    out += "task \"t" + std::to_string(task) +
           "\" {\n driver = \"raw_exec\"\n config {\n command = \"/bin/sleep\"\n args = [\"1000\"]\n }\n"
           " resources {\n cpu = 20\n memory = 16\n }\n";
    for (int i = 0; i < templates; ++i) {
      const auto name = "s" + std::to_string(task * templates + i);
      out += "template {\n destination = \"local/" + name + "\"\n data = \"{{ range nomadService `" + name +
             "` }}{{ .Address }}{{ end }}\"\n }\n";
    }
    out += "}\n";
  }
  return out + "}\n}\n";
}

}  // namespace

void services() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  constexpr std::uint64_t kRegistrations = 100000, kReads = 10000;
  const Catalogue catalogue(kRegistrations, "");
  const auto& agent = catalogue.agent;
  agent.get("/v1/service/s0");  // answered when the database has all registrations
  const auto before = cpu_of(agent.pid());
  const auto rate = http_load(agent.ports().http, kReads, 16, [](std::uint64_t number) {
    return HttpRequest{"/v1/service/s" + std::to_string(number * 7 % (kRegistrations / kInstances)), ""};
  });
  row("GET /v1/service/<name> of 10 among 100,000, server CPU",
      (cpu_of(agent.pid()) - before).count() / kReads * 1e6, "us", "failed " + std::to_string(rate.failed));

  WatchingClients clients(catalogue);
  std::vector<double> samples;
  for (std::uint64_t i = 0; i < kChanges; ++i) {
    const auto taken = clients.change("192.0.2." + std::to_string(100 + i));
    samples.insert(samples.end(), taken.begin(), taken.end());
  }
  row("a new address until 1,000 watching clients have it, p99", percentile(samples, 99), "ms",
      "missed " + std::to_string(kChanges * kWatchers - samples.size()));
}

void dns() {
  constexpr std::uint64_t kServices = 100;
  const auto port = integration::free_ports().http;
  const Catalogue catalogue(kServices * kInstances,
                            "dns { enabled = true port = " + std::to_string(port) + " }\n");
  std::vector<core::Bytes> questions;
  for (std::uint64_t i = 0; i < kServices; ++i)
    questions.push_back(test::dns_question("s" + std::to_string(i) + ".service.nomad", ns_t_a));
  constexpr auto kTime = 4s;
  dns_load(port, 16, questions, 2s);  // the first question about a service reads the database
  const auto before = cpu_of(catalogue.agent.pid());
  const auto rate = dns_load(port, 16, questions, kTime);
  const auto used = cpu_of(catalogue.agent.pid()) - before;
  row("DNS answers of 10 addresses, 16 in flight", rate.per_second, "/s",
      "failed " + std::to_string(rate.failed));
  row("DNS answers of 10 addresses, 16 in flight, p99", rate.p99_ms, "ms");
  row("DNS answers of 10 addresses, agent CPU each", used.count() / (rate.per_second * kTime.count()) * 1e6,
      "us");
}

void idle_templates() {
  const integration::Directory data;
  Agent agent({.arguments = {"-dev"}, .config = isolated(), .data_dir = data.path(), .ports = {}});
  agent.start();
  integration::ready(agent);
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, job_of_templates(10, 20));
  const bool runs = await([&] {
    const auto states = agent.get("/v1/job/idle/allocations").body;
    return states.find("\"running\"") != states.npos && states.find("\"State\":\"pending\"") == states.npos;
  });
  if (!runs) std::printf("the tasks did not start:\n%s%s\n", ran.err.c_str(), agent.log().c_str());
  std::this_thread::sleep_for(2s);  // until the start of the tasks is stored
  const auto before = cpu_of(agent.pid());
  std::this_thread::sleep_for(10s);
  row("idle CPU of a core with 200 templates", (cpu_of(agent.pid()) - before).count() / 10 * 100, "%");
}

}  // namespace bench

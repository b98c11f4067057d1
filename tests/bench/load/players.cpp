// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/players.h"

#include <sys/resource.h>

#include <charconv>
#include <memory>

#include "core/base/fields.h"
#include "core/base/version.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/rpc/methods.h"
#include "net/http/client/client.h"
#include "net/rpc/client_pool.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"
#include "tests/bench/load/measure.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace std::chrono_literals;

net::rpc::Hello hello() {
  return {.role = net::rpc::Role::client, .cluster = "global", .name = "load", .version = "0"};
}
net::uv::Address local(int port) { return {"127.0.0.1", static_cast<std::uint16_t>(port)}; }

// Makes calls until `count` have been answered.
class Driver {
 public:
  using Issue = std::function<void(std::uint64_t number, std::function<void(bool ok)> done)>;
  Driver(net::uv::Loop& loop, std::uint64_t count, Issue issue)
      : loop_(loop), count_(count), issue_(std::move(issue)) {}

  // Keeps `in_flight` calls running, and starts none after `limit`.
  Rate run(std::size_t in_flight, std::chrono::seconds limit = 1h) {
    until_ = Clock::now() + limit;
    for (std::size_t i = 0; i < in_flight && next_ < count_; ++i) next();
    return finish();
  }
  // Makes one call every `between`.
  Rate run_paced(core::Duration between) {
    paced_ = true;
    auto due = loop_.now();
    net::uv::Timer timer(loop_, [&] {
      for (; due <= loop_.now() && next_ < count_; due += between) next();
      if (next_ < count_) timer.arm(due);
    });
    timer.arm(due);
    return finish();
  }

 private:
  Rate finish() {
    const auto start = Clock::now();
    loop_.run();
    const Seconds took = Clock::now() - start;
    return {static_cast<double>(count_) / took.count(), percentile(samples_, 50), percentile(samples_, 99),
            failed_, count_};
  }

  void next() {
    const auto started = Clock::now();
    issue_(next_++, [this, started](bool ok) {
      samples_.push_back(Seconds(Clock::now() - started).count() * 1000);
      if (!ok) ++failed_;
      if (Clock::now() >= until_) count_ = next_;
      if (++answered_ == count_) return loop_.stop();
      if (next_ < count_ && !paced_) next();
    });
  }

  net::uv::Loop& loop_;
  std::uint64_t count_;
  Issue issue_;
  bool paced_ = false;
  Clock::time_point until_ = Clock::time_point::max();
  std::uint64_t next_ = 0, answered_ = 0, failed_ = 0;
  std::vector<double> samples_;
};

Rate http_driven(const Target& server, std::uint64_t count,
                 const std::function<HttpRequest(std::uint64_t)>& make,
                 const std::function<Rate(Driver&)>& run) {
  net::uv::Loop loop;
  net::http::Client client(loop);
  Driver driver(loop, count, [&](std::uint64_t number, std::function<void(bool)> done) {
    send(client, server, make(number),
         [done = std::move(done)](auto response) { done(response.ok() && response->status == 200); });
  });
  return run(driver);
}

// The members of the answer to a registration, and of an evaluation, that are needed to follow it.
struct Evaluated {
  std::string id, status, blocked;
  std::uint64_t created = 0, modified = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalID", &Evaluated::id);
    visit("EvalCreateIndex", &Evaluated::created);
    visit("Status", &Evaluated::status);
    visit("BlockedEval", &Evaluated::blocked);
    visit("ModifyIndex", &Evaluated::modified);
  }
};

std::optional<Evaluated> evaluated(const core::Result<net::http::Response>& response) {
  if (!response.ok() || response->status != 200) return std::nullopt;
  const auto read = core::from_json<Evaluated>(response->body.text());
  return read.ok() ? std::optional(*read) : std::nullopt;
}

// Waits with blocking queries until the evaluation has ended.
void follow(net::http::Client& client, const Target& server, const std::string& id, std::uint64_t index,
            const std::function<void(bool)>& done) {
  send(client, server, {"/v1/evaluation/" + id + "?wait=30s&index=" + std::to_string(index), ""},
       [&client, &server, id, index, done](auto response) {
         const auto eval = evaluated(response);
         if (eval && eval->status == "pending" && eval->modified > index)
           return follow(client, server, id, eval->modified, done);
         done(eval && eval->status == "complete" && eval->blocked.empty());
       });
}

}  // namespace

void send(net::http::Client& client, const Target& server, HttpRequest request,
          net::uv::Done<net::http::Response> done) {
  if (server.retries > 0)
    done = [&client, server, request,
            last = std::move(done)](core::Result<net::http::Response> response) mutable {
      if (response.ok() && response->status == 200) return last(std::move(response));
      std::fprintf(stderr, "repeating %s: %s\n", request.target.c_str(),
                   (response.ok() ? response->body.text() : response.error().detail).c_str());
      auto again = server;
      --again.retries;
      send(client, again, request, std::move(last));
    };
  net::http::Outgoing out{.method = request.body.empty() ? net::http::Method::get : net::http::Method::put,
                          .target = std::move(request.target)};
  out.body = std::move(request.body);
  out.tls = server.tls;
  if (!server.token.empty()) out.headers.set("X-Nomad-Token", server.token);
  if (request.connect_anew) out.headers.set("Connection", "close");
  out.connect_anew = request.connect_anew;
  out.timeout = 5min;
  client.send({"127.0.0.1", static_cast<std::uint16_t>(server.port)}, std::move(out), std::move(done));
}

User::Answer User::ask(const std::string& path, const std::string& body) {
  Answer answer;
  send(client_, target_, {path, body}, [&](const core::Result<net::http::Response>& response) {
    loop_.stop();
    if (!response.ok()) return;
    answer = {response->status, response->body.text()};
    if (const auto index = response->headers.find("X-Nomad-Index"))
      std::from_chars(index->data(), index->data() + index->size(), answer.index);
  });
  loop_.run();
  return answer;
}

Rate http_load(const Target& server, std::uint64_t count, std::size_t in_flight,
               const std::function<HttpRequest(std::uint64_t)>& make, std::chrono::seconds limit) {
  return http_driven(server, count, make, [&](Driver& driver) { return driver.run(in_flight, limit); });
}

Rate http_placements(const Target& server, std::uint64_t count, std::size_t in_flight,
                     const std::function<HttpRequest(std::uint64_t)>& make, std::chrono::seconds limit) {
  net::uv::Loop loop;
  net::http::Client client(loop);
  Driver driver(loop, count, [&](std::uint64_t number, std::function<void(bool)> done) {
    send(client, server, make(number), [&, done = std::move(done)](auto response) {
      const auto registered = evaluated(response);
      registered ? follow(client, server, registered->id, registered->created, done) : done(false);
    });
  });
  return driver.run(in_flight, limit);
}

Rate http_load_paced(const Target& server, std::uint64_t count, std::chrono::milliseconds between,
                     const std::function<HttpRequest(std::uint64_t)>& make) {
  return http_driven(server, count, make, [&](Driver& driver) { return driver.run_paced(between); });
}

Rate rpc_load(int port, std::uint64_t count, std::size_t in_flight,
              const std::function<RpcRequest(std::uint64_t)>& make) {
  net::uv::Loop loop;
  net::rpc::ClientPool pool(loop, {.hello = hello()}, core::Rng(1));
  Driver driver(loop, count, [&](std::uint64_t number, std::function<void(bool)> done) {
    auto request = make(number);
    pool.request({local(port)}, request.method, std::move(request.body), {},
                 [done = std::move(done)](auto answer) { done(answer.ok()); });
  });
  return driver.run(in_flight);
}

std::string uuid(std::uint64_t number) {
  core::Rng rng(number);
  return core::make_uuid(rng);
}

std::string node_ip(std::uint64_t number) {
  return "198.18." + std::to_string(number / 250) + "." + std::to_string(number % 250 + 1);
}

core::model::Node node(std::uint64_t number) {
  core::model::Node node;
  node.id = core::NodeId{uuid(number)};
  node.secret_id = uuid(number + 1'000'000'000);
  node.datacenter = "dc1";
  node.name = "node-" + std::to_string(number);
  node.http_addr = "127.0.0.1:4646";
  std::map<std::string, std::string> attributes{{"kernel.name", "linux"},
                                                {"kernel.version", "6.1.0-18-amd64"},
                                                {"arch", "amd64"},
                                                {"cpu.arch", "amd64"},
                                                {"cpu.numcores", "16"},
                                                {"cpu.frequency", "2900"},
                                                {"cpu.modelname", "AMD EPYC 7543 32-Core Processor"},
                                                {"cpu.totalcompute", "46400"},
                                                {"memory.totalbytes", "67385221120"},
                                                {"os.name", "debian"},
                                                {"os.version", "12"},
                                                {"nomad.version", std::string(core::kVersion)},
                                                {core::model::kLevelAttribute, to_string(core::kOwnLevel)},
                                                {"driver.exec", "1"},
                                                {"driver.raw_exec", "1"},
                                                {"driver.java", "1"},
                                                {"driver.java.version", "17.0.9"},
                                                {"driver.docker", "1"},
                                                {"driver.docker.version", "24.0.5"},
                                                {"unique.cgroup.mountpoint", "/sys/fs/cgroup"},
                                                {"unique.hostname", node.name},
                                                {"unique.network.ip-address", "10.0.0.1"},
                                                {"unique.storage.volume", "/dev/nvme0n1p1"},
                                                {"unique.storage.bytestotal", "512110190592"},
                                                {"unique.storage.bytesfree", "401000000000"}};
  node.attributes = core::model::StringMap(attributes);
  node.resources.cpu = 46400;
  node.resources.memory_mb = 64000;
  node.resources.disk_mb = 400000;
  node.resources.networks.resize(1);
  node.resources.networks[0].device = "eth0";
  node.resources.networks[0].ip = "10.0.0.1";
  node.resources.networks[0].cidr = "10.0.0.1/32";
  node.resources.networks[0].mbits = 10000;
  core::model::Drivers drivers;
  for (const auto* name : {"exec", "raw_exec", "java", "docker"})
    drivers[name] = {.attributes = {},
                     .detected = true,
                     .healthy = true,
                     .health_description = "Healthy",
                     .update_time = {}};
  node.drivers = std::move(drivers);
  node.status = core::model::NodeStatus::ready;
  return node;
}

void allow_open_files() {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

void with_clients(int port, std::uint64_t count, const std::function<void()>& then) {
  net::uv::Loop loop;
  std::vector<std::unique_ptr<net::rpc::ClientPool>> pools;
  std::uint64_t subscribed = 0;
  for (std::uint64_t i = 0; i < count; ++i) {
    pools.push_back(std::make_unique<net::rpc::ClientPool>(
        loop, net::rpc::PoolOptions{.hello = hello(), .dial_timeout = 60s}, core::Rng(i)));
    auto* pool = pools.back().get();
    const auto self = node(i);
    pool->request({local(port)}, cs::RegisterNode::kMethod, core::to_compact_json(cs::RegisterNode{self}),
                  {.timeout = 120s}, [&, pool, self](auto registered) {
                    if (!registered.ok()) return loop.stop();
                    pool->open(
                        {local(port)}, cs::WatchAssignment::kMethod,
                        core::to_compact_json(cs::WatchAssignment{self.id, self.secret_id}), {.timeout = 0s},
                        [&](core::ByteView) {
                          if (++subscribed == count) loop.stop();
                        },
                        [](auto) {});
                  });
  }
  loop.run();
  then();
}

}  // namespace bench

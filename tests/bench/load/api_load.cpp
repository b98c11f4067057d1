// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/api_load.h"

#include <chrono>
#include <string>

#include "tests/bench/load/bare_tls.h"
#include "tests/bench/load/cluster.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"
#include "tests/bench/load/watchers.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/secluded.h"
#include "tests/integration/harness/sockets.h"

namespace bench {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kCrowd = 10000;

constexpr const char* kManagementToken = "5b0e8c7a-3f52-4d19-9a64-7c1d2e3f4a5b";

struct ApiServer {
  // With `acl`, the token of `target` has a policy, so that its rights are really decided.
  explicit ApiServer(const std::string& more = "", const net::tls::ContextPtr& tls = {}, bool acl = false)
      : agent({.arguments = {},
               .config = integration::without_consul() +
                         "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nlog_level = \"WARN\"\n" +
                         (acl ? "acl { enabled = true }\n" : "") + more,
               .data_dir = data.path(),
               .ports = {}}),
        target(port(), tls) {
    agent.start();
    if (acl) {
      const auto first_token = std::string(R"({"BootstrapSecret":")") + kManagementToken + "\"}";
      integration::await([&] { return User(target).ask("/v1/acl/bootstrap", first_token).ok(); });
      target.token = make_user_token({port(), tls, kManagementToken});
    }
    integration::await(
        [&] { return User(target).ask("/v1/jobs", integration::api_job("first", "sleep 1")).ok(); });
  }
  int port() const { return agent.ports().http; }

  integration::Directory data;
  integration::Agent agent;
  Target target;
};

std::string get(const std::string& target) {
  return "GET " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
}
std::string failures(const Rate& rate) { return "failed " + std::to_string(rate.failed); }

// The response to a read of the job, with its head.
std::string response_of(const ApiServer& plain) {
  integration::Socket socket(plain.port());
  socket.send(get("/v1/job/first"));
  return socket.read_until(plain.agent.get("/v1/job/first").body);
}

void add_read_cost(const std::string& what, const Target& target, pid_t server) {
  const auto add = [&](std::uint64_t count, std::size_t connections, bool anew) {
    const auto before = cpu_of(server);
    const auto rate = http_load(target, count, connections, [&](auto) {
      return HttpRequest{"/v1/job/first", "", anew};
    });
    row(what + (anew ? ": server's CPU for a new connection" : ": server's CPU for a read"),
        (cpu_of(server) - before).count() * 1e6 / static_cast<double>(count), "us", failures(rate));
  };
  add(100'000, 16, false);
  if (target.tls) add(400, 1, true);
}

}  // namespace

void https() {
  const integration::Directory keys;
  integration::run({"sh", "-c", "cd \"$1\" && \"$2\" tls ca create && \"$2\" tls cert create -server", "sh",
                    keys.path(), integration::nomad({})[0]});
  const auto tls = net::tls::Context::of_client({.ca_file = keys.path() + "/nomad-agent-ca.pem"}).value();
  const auto own = keys.path() + "/global-server-nomad";
  const std::string unlimited = "limits { http_max_conns_per_client = 0 }\n";
  const auto with_tls = unlimited + "tls {\n  http = true\n  cert_file = \"" + own +
                        ".pem\"\n  key_file = \"" + own + "-key.pem\"\n}\n";
  const auto measure = [](const std::string& what, const ApiServer& server) {
    add_read_cost(what, server.target, server.agent.pid());
  };
  const ApiServer plain(unlimited);
  measure("plain", plain);
  measure("token", ApiServer(unlimited, {}, true));
  measure("TLS", ApiServer(with_tls, tls));
  measure("TLS and token", ApiServer(with_tls, tls, true));
  const BareTlsServer bare({.cert_file = own + ".pem", .key_file = own + "-key.pem", .ca_file = {}},
                           response_of(plain));
  const Target target(bare.port(), tls, kManagementToken);
  integration::await([&] { return User(target).ask("/").ok(); });
  add_read_cost("bare TLS", target, bare.pid());
}

// The server has all queries when it answers one that was sent after them.
void woken_watchers() {
  allow_open_files();
  const ApiServer server;
  const auto& agent = server.agent;
  const auto index = std::to_string(agent.put("/v1/namespace", R"({"Name":"a"})").index);
  const Watchers watchers(server.port(), kCrowd,
                          [&](auto) { return get("/v1/namespaces?wait=10m&index=" + index); });
  agent.get("/v1/namespaces?wait=1s&index=" + index);
  const auto begun = Clock::now();
  agent.put("/v1/namespace", R"({"Name":"b"})");
  integration::await([&] { return watchers.seen() >= kCrowd; });
  row("a write until 10,000 blocked queries have their answers",
      Seconds(watchers.last_seen() - begun).count() * 1000, "ms",
      std::to_string(watchers.seen()) + " answers");
}

void event_streams() {
  allow_open_files();
  const ApiServer server;
  const auto pool = [](std::uint64_t number) { return "pool-" + std::to_string(number); };
  const Watchers streams(server.port(), kCrowd,
                         [&](auto number) { return get("/v1/event/stream?topic=NodePool:" + pool(number)); });
  integration::await([&] { return streams.seen() >= kCrowd; });
  const auto begun = Clock::now();
  const auto before = cpu_of(server.agent.pid());
  const auto rate = http_load_paced(server.port(), kCrowd, 1ms, [&](std::uint64_t number) {
    return HttpRequest{"/v1/node/pools", R"({"Name":")" + pool(number) + "\"}"};
  });
  integration::await([&] { return streams.seen() >= 2 * kCrowd; });
  row("10,000 event streams of one object each, 1,000 writes a second: CPU of a core",
      100 * (cpu_of(server.agent.pid()) - before) / Seconds(Clock::now() - begun), "%",
      failures(rate) + ", " + std::to_string(streams.seen() - kCrowd) + " events");
}

void slow_connections() {
  allow_open_files();
  const ApiServer server;
  const auto p99 = [&] {
    return http_load_paced(server.port(), 2000, 2ms,
                           [](auto) {
                             return HttpRequest{"/v1/job/first", ""};
                           })
        .p99_ms;
  };
  const auto alone = p99();
  const Watchers slow(
      server.port(), kCrowd, [](auto) { return "GET /v1/jobs HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Slow: "; }, 1s);
  row("500 requests a second, p99", alone, "ms");
  row("the same beside 10,000 that each send a byte a second, p99", p99(), "ms",
      std::to_string(slow.open()) + " connections");
}

}  // namespace bench

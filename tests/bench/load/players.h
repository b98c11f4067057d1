// SPDX-License-Identifier: MPL-2.0
// Simulates thousands of users and clients on one loop: HTTP requests and RPC calls, with a fixed number in
// flight, or at fixed times.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "core/model/node/node.h"
#include "net/http/client/client.h"

namespace bench {

struct Rate {
  double per_second = 0;
  double p50_ms = 0, p99_ms = 0;
  std::uint64_t failed = 0, answered = 0;
};

// The HTTP API of an agent on the loopback interface.
struct Target {
  Target(int http_port, net::tls::ContextPtr trust = {}, std::string secret = {})
      : port(http_port), tls(std::move(trust)), token(std::move(secret)) {}
  int port;
  net::tls::ContextPtr tls;  // null: plain HTTP
  std::string token;
  int retries = 0;  // of a request that fails; each failure is printed
};

// Sends one request after the other on a kept connection.
class User {
 public:
  struct Answer {
    int status = 0;  // 0: no answer
    std::string body;
    std::uint64_t index = 0;
    bool ok() const { return status == 200; }
  };
  explicit User(Target target) : target_(std::move(target)) {}
  // PUT with a body, GET without.
  Answer ask(const std::string& path, const std::string& body = "");

 private:
  Target target_;
  net::uv::Loop loop_;
  net::http::Client client_{loop_};
};

struct HttpRequest {
  std::string target, body;  // PUT with a body, GET without
  bool connect_anew = false;
};
void send(net::http::Client& client, const Target& server, HttpRequest request,
          net::uv::Done<net::http::Response> done);

// Sends `count` requests, `in_flight` at a time, over persistent connections. After `limit` it sends no more.
Rate http_load(const Target& server, std::uint64_t count, std::size_t in_flight,
               const std::function<HttpRequest(std::uint64_t)>& make,
               std::chrono::seconds limit = std::chrono::hours(1));

// The same with requests that register jobs. Each counts as answered when its evaluation is complete, and as
// failed unless all was placed.
Rate http_placements(const Target& server, std::uint64_t count, std::size_t in_flight,
                     const std::function<HttpRequest(std::uint64_t)>& make, std::chrono::seconds limit);

// Sends one request every `between`, whether earlier ones have been answered or not.
Rate http_load_paced(const Target& server, std::uint64_t count, std::chrono::milliseconds between,
                     const std::function<HttpRequest(std::uint64_t)>& make);

// As http_load(), over one RPC connection.
struct RpcRequest {
  std::uint16_t method;
  std::string body;
};
Rate rpc_load(int port, std::uint64_t count, std::size_t in_flight,
              const std::function<RpcRequest(std::uint64_t)>& make);

// A node as a client registers it, with a few dozen attributes.
core::model::Node node(std::uint64_t number);
std::string uuid(std::uint64_t number);
// An address for that node, of the range for benchmarks (RFC 2544). Nothing is sent to it.
std::string node_ip(std::uint64_t number);

// Raises this process's limit of open files. Agents that are started later inherit it.
void allow_open_files();

// Connects this many clients, each on its own connection, registered and waiting for allocations; calls
// `then` while they are connected.
void with_clients(int port, std::uint64_t count, const std::function<void()>& then);

}  // namespace bench

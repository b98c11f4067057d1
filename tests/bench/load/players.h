// SPDX-License-Identifier: MPL-2.0
// Simulates thousands of users and clients on one loop: HTTP requests and RPC calls, with a fixed number in
// flight, or at fixed times.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/model/node/node.h"
#include "net/tls/context.h"
#include "net/uv/address.h"

namespace bench {

struct Rate {
  double per_second = 0;
  double p50_ms = 0, p99_ms = 0;
  std::uint64_t failed = 0, answered = 0;
};

// Sends `count` requests, `in_flight` at a time, over persistent connections. After `limit` it sends no more.
struct HttpRequest {
  std::string target, body;  // PUT with a body, GET without
  net::tls::ContextPtr tls = {};
  bool connect_anew = false;
};
Rate http_load(int port, std::uint64_t count, std::size_t in_flight,
               const std::function<HttpRequest(std::uint64_t)>& make,
               std::chrono::seconds limit = std::chrono::hours(1));

// The same with requests that register jobs. Each counts as answered when its evaluation is complete, and as
// failed unless all was placed.
Rate http_placements(int port, std::uint64_t count, std::size_t in_flight,
                     const std::function<HttpRequest(std::uint64_t)>& make, std::chrono::seconds limit);

// Sends one request every `between`, whether earlier ones have been answered or not.
Rate http_load_paced(int port, std::uint64_t count, std::chrono::milliseconds between,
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

// Raises this process's limit of open files. Agents that are started later inherit it.
void allow_open_files();

// Connects this many clients, each on its own connection, registered and waiting for allocations; calls
// `then` while they are connected.
void with_clients(int port, std::uint64_t count, const std::function<void()>& then);

}  // namespace bench

// SPDX-License-Identifier: MPL-2.0
// The official Vault and Consul in development mode, on free ports.
#pragma once

#include <catch2/catch.hpp>

#include "net/http/client/client.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/other_program.h"

namespace integration {

inline OtherProgram official_vault() { return other_program("vault", "2.0.1"); }
inline OtherProgram official_consul() { return other_program("consul", "1.7.3"); }

class RealVault {
 public:
  explicit RealVault(std::string program)
      : program_(std::move(program)),
        address_("127.0.0.1:" + std::to_string(free_ports().http)),
        server_({program_, "server", "-dev", "-dev-no-store-token", "-dev-root-token-id=root",
                 "-dev-listen-address=" + address_}) {
    INFO(server_.log());
    REQUIRE(await([&] { return ask({"status"}).code == 0; }));
  }
  Ran ask(std::vector<std::string> arguments, const std::string& input = "") const {
    arguments.insert(arguments.begin(), program_);
    return run(arguments, {"VAULT_ADDR=http://" + address_, "VAULT_TOKEN=root"}, input);
  }
  void tell(const std::vector<std::string>& arguments, const std::string& input = "") const {
    const auto ran = ask(arguments, input);
    INFO(ran.out << ran.err);
    REQUIRE(ran.code == 0);
  }
  int port() const { return std::stoi(address_.substr(address_.find(':') + 1)); }
  std::string config() const {
    return "vault {\n  enabled = true\n  address = \"http://" + address_ +
           "\"\n  default_identity {\n    aud = [\"vault.io\"]\n    ttl = \"1h\"\n  }\n}\n";
  }

 private:
  std::string program_, address_;
  OtherProcess server_;
};

class RealConsul {
 public:
  explicit RealConsul(const std::string& program)
      : ports_(free_ports()),
        server_({program, "agent", "-dev", "-node=one", "-bind=127.0.0.1",
                 "-http-port=" + std::to_string(ports_.http), "-server-port=" + std::to_string(ports_.rpc),
                 "-serf-lan-port=" + std::to_string(ports_.serf), "-serf-wan-port=-1", "-dns-port=-1",
                 "-grpc-port=-1", "-hcl=disable_update_check = true"}) {
    await_leader();
    REQUIRE(has("/v1/health/service/consul", "serfHealth"));
  }
  // It comes back without its data.
  void restart() {
    server_.stop();
    server_.start();
    await_leader();
  }
  std::string ask(const std::string& target, net::http::Method method = net::http::Method::get,
                  const std::string& body = "") const {
    const auto answer =
        net::http::fetch({.server = {"127.0.0.1", static_cast<std::uint16_t>(ports_.http)}, .base_path = ""},
                         {.method = method, .target = target, .body = core::Bytes(body)});
    return answer.ok() && answer->status == 200 ? answer->body.text() : "";
  }
  void put(const std::string& key, const std::string& value) const {
    REQUIRE(ask("/v1/kv/" + key, net::http::Method::put, value).starts_with("true"));
  }
  bool has(const std::string& target, const std::string& text) const {
    return await([&] { return ask(target).find(text) != std::string::npos; });
  }
  int port() const { return ports_.http; }
  std::string config() const {
    return "consul {\n  address = \"127.0.0.1:" + std::to_string(ports_.http) + "\"\n}\n";
  }

 private:
  void await_leader() const {
    INFO(server_.log());
    REQUIRE(await([&] { return ask("/v1/status/leader").size() > 2; }));
  }

  Ports ports_;
  OtherProcess server_;
};

}  // namespace integration

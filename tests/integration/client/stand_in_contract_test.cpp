// SPDX-License-Identifier: MPL-2.0
// Each stand-in and the program that it imitates get the same requests, and must give the same answers.
#include <catch2/catch.hpp>

#include "tests/integration/stand_ins/fake_consul.h"
#include "tests/integration/stand_ins/fake_keys.h"
#include "tests/integration/stand_ins/fake_vault.h"
#include "tests/integration/stand_ins/originals.h"

using namespace integration;

namespace {

struct Exchange {
  std::string target;
  std::optional<std::string> put;  // the body; unset: a GET
  int status = 200;
  std::string part = {};  // of the answer, without blanks
};

// Returns the last answer.
std::string expect(int port, const std::string& token, const std::vector<Exchange>& exchanges) {
  std::string body;
  for (const auto& exchange : exchanges) {
    net::http::Outgoing request{.method = exchange.put ? net::http::Method::put : net::http::Method::get,
                                .target = exchange.target,
                                .body = exchange.put.value_or("")};
    for (const char* header : {"X-Consul-Token", "X-Vault-Token"}) request.headers.add(header, token);
    const auto answer = net::http::fetch(
        {.server = {"127.0.0.1", static_cast<std::uint16_t>(port)}, .base_path = ""}, std::move(request));
    REQUIRE(answer.ok());
    body = answer->body.text();
    std::erase_if(body, [](char c) { return c == ' ' || c == '\n'; });
    CAPTURE(exchange.target, body);
    CHECK(answer->status == exchange.status);
    CHECK_THAT(body, Catch::Contains(exchange.part));
  }
  return body;
}

void check_consul_services(int port) {
  const std::string add = "/v1/agent/service/register";
  expect(port, "token",
         {{"/v1/agent/self", {}, 200, R"("Datacenter":"dc)"},
          {"/v1/catalog/datacenters", {}, 200, R"(["dc)"},
          {add, R"({"ID":"a"})", 400},
          {add, R"({"ID":"a","Name":"shop","Port":"http"})", 400},
          {add, R"({"ID":"a","Name":"shop","Checks":[{"CheckID":"c","TCP":"127.0.0.1:1"}]})", 400},
          {add, R"({"ID":"a","Name":"shop","Port":80,"Tags":["v1"],"Checks":[{"CheckID":"c","TTL":"1m"}]})"},
          {"/v1/agent/services", {}, 200, R"("Service":"shop")"},
          {"/v1/agent/check/update/other", R"({"Status":"passing"})", 500},
          {"/v1/agent/check/update/c", R"({"Status":"warning","Output":"slow"})"},
          {"/v1/agent/checks", {}, 200, R"("Status":"warning")"},
          {"/v1/catalog/service/none", {}, 200, "[]"},
          {"/v1/agent/service/deregister/a", ""},
          {"/v1/agent/service/deregister/a", ""},
          {"/v1/agent/checks", {}, 200, "{}"}});
}

void check_consul_keys(int port) {
  expect(port, "token",
         {{"/v1/kv/a/b", {}, 404},
          {"/v1/kv/a/b", "one", 200, "true"},
          {"/v1/kv/a/b", {}, 200, R"("Value":"b25l")"}});
}

// REQUIRES: secret/shop is {"word":"horse"}.
void check_vault_api(int port, const std::string& root) {
  const std::string member = R"("client_token":")";
  const auto created =
      expect(port, root, {{"/v1/auth/token/create", R"({"policies":["shop"],"ttl":"1h"})", 200, member}});
  const auto begin = created.find(member) + member.size();
  expect(port, created.substr(begin, created.find('"', begin) - begin),
         {{"/v1/sys/health", {}, 200, R"("sealed":false)"},
          {"/v1/auth/jwt-nomad/login", R"({"role":"shop"})", 400},
          {"/v1/auth/token/lookup-self", {}, 200, R"("renewable":true)"},
          {"/v1/auth/token/renew-self", "{}", 200, R"("lease_duration":3600)"},
          {"/v1/sys/internal/ui/mounts/secret/shop", {}, 200, R"("options":{"version":"2"})"},
          {"/v1/secret/data/shop", {}, 200, R"("data":{"data":{"word":"horse"})"},
          {"/v1/secret/data/none", {}, 404},
          {"/v1/secret/shop", {}, 404},
          {"/v1/secret/metadata/none?list=true", {}, 404},
          {"/v1/sys/leases/renew", "{}", 400},
          {"/v1/auth/token/revoke-self", "", 204},
          {"/v1/secret/data/shop", {}, 403, "permissiondenied"}});
}

}  // namespace

TEST_CASE("the stand-ins for Consul and Vault keep their contracts", "[integration][contract]") {
  FakeConsul consul("token");
  consul.start();
  check_consul_services(consul.port());
  FakeKeys keys;
  keys.start();
  check_consul_keys(keys.port());
  FakeVault vault;
  vault.start();
  vault.put("secret/shop", R"({"word":"horse"})");
  check_vault_api(vault.port(), FakeVault::kServerToken);
}

TEST_CASE("the official Consul keeps the contract of its stand-ins", "[integration][contract][official]") {
  const auto program = official_consul();
  if (skipped(program.missing)) return;
  const RealConsul consul(program.path);
  check_consul_services(consul.port());
  check_consul_keys(consul.port());
}

TEST_CASE("the official Vault keeps the contract of its stand-in", "[integration][contract][official]") {
  const auto program = official_vault();
  if (skipped(program.missing)) return;
  const RealVault vault(program.path);
  vault.tell({"kv", "put", "secret/shop", "word=horse"});
  vault.tell({"policy", "write", "shop", "-"}, R"(path "secret/*" { capabilities = ["read", "list"] })");
  vault.tell({"auth", "enable", "-path=jwt-nomad", "jwt"});
  check_vault_api(vault.port(), "root");
}

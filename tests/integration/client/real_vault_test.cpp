// SPDX-License-Identifier: MPL-2.0
// Tasks and the official Vault.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/stand_ins/originals.h"

using namespace integration;

namespace {

constexpr const char* kJob = R"(
job "shop" {
  group "g" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "cat secrets/db; echo $VAULT_TOKEN; exec sleep 100000"]
      }
      vault {
        role = "shop"
      }
      template {
        destination = "secrets/db"
        data        = "{{ with secret \"secret/shop\" }}{{ .Data.data.password }}{{ end }}\n"
        splay       = "0s"
        wait {
          min = "0s"
        }
      }
      resources {
        memory = 16
      }
    }
  }
}
)";

}  // namespace

TEST_CASE("a task logs in to the official Vault, and keeps its token while it runs",
          "[integration][vault][official]") {
  const auto program = official_vault();
  if (skipped(program.missing)) return;
  const RealVault vault(program.path);
  vault.tell({"kv", "put", "secret/shop", "password=horse"});
  vault.tell({"policy", "write", "shop", "-"},
             "path \"secret/data/shop\" {\n  capabilities = [\"read\"]\n}\n");
  vault.tell({"auth", "enable", "-path=jwt-nomad", "jwt"});

  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = vault.config() +
                         "client {\n  template {\n    vault_default_lease_duration = \"1s\"\n  }\n}\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  vault.tell({"write", "auth/jwt-nomad/config", "jwks_url=" + agent.address() + "/.well-known/jwks.json"});
  vault.tell({"write", "auth/jwt-nomad/role/shop", "-"},
             R"({"role_type":"jwt","bound_audiences":["vault.io"],"bound_claims":{"nomad_job_id":"shop"},)"
             R"("user_claim":"nomad_job_id","token_policies":["shop"],"token_period":"4s"})");
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, kJob);
  INFO(ran.out << ran.err);
  REQUIRE(ran.code == 0);
  const auto prints = [&](const std::string& start) {
    return await([&] { return agent.cli({"alloc", "logs", "-job", "shop"}).out.starts_with(start); });
  };
  const bool begun = prints("horse\nhvs.");
  INFO(agent.cli({"alloc", "status", newest_alloc(agent, "shop")}).out << agent.log());
  REQUIRE(begun);
  auto token = agent.cli({"alloc", "logs", "-job", "shop"}).out.substr(6);
  token.pop_back();
  const auto known = [&] { return vault.ask({"token", "lookup", token}); };
  CHECK(await([&] { return known().out.find("last_renewal_time") != std::string::npos; }));

  vault.tell({"kv", "put", "secret/shop", "password=staple"});
  CHECK(prints("horse\n" + token + "\nstaple\n" + token));
  REQUIRE(agent.cli({"job", "stop", "-detach", "shop"}).code == 0);
  CHECK(await([&] { return known().code != 0; }));
}

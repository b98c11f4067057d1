// SPDX-License-Identifier: MPL-2.0
// Tasks and the official Vault.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/other_program.h"

using namespace integration;

namespace {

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
  std::string config() const {
    return "vault {\n  enabled = true\n  address = \"http://" + address_ +
           "\"\n  default_identity {\n    aud = [\"vault.io\"]\n    ttl = \"1h\"\n  }\n}\n";
  }

 private:
  std::string program_, address_;
  OtherProcess server_;
};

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
  const auto program = other_program("vault", "2.0.1");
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

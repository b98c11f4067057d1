// SPDX-License-Identifier: MPL-2.0
// Tokens for tasks: workload identities signed by the servers, and Vault tokens.
#include <signal.h>

#include <unistd.h>
#include <catch2/catch.hpp>
#include <filesystem>

#include "core/base/fields.h"
#include "net/http/client/client.h"
#include "net/secure/jwt.h"
#include "net/tls/public_key.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/stand_ins/fake_vault.h"

using namespace integration;

namespace {

// As in Nomad: a task without a `user` may run as anyone, so only its secrets directory keeps others out.
const std::string kTokenMode = ::geteuid() == 0 ? "644" : "600";

std::string with_blocks(const std::string& id, const std::string& blocks, const std::string& command) {
  return "job \"" + id +
         "\" {\n  group \"g\" {\n    restart {\n      attempts = 0\n    }\n    task \"main\" {\n      driver "
         "= "
         "\"raw_exec\"\n      config {\n        command = \"/bin/sh\"\n        args = [\"-c\", <<EOC\n" +
         command + "\nEOC\n        ]\n      }\n      resources {\n        memory = 16\n      }\n" + blocks +
         "    }\n  }\n}\n";
}

struct Host {
  explicit Host(const std::string& config = "")
      : agent({.arguments = {"-dev"}, .config = config, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  void run(const std::string& job) const {
    const auto ran = agent.cli({"job", "run", "-detach", "-"}, job);
    CAPTURE(ran.out, ran.err);
    REQUIRE(ran.code == 0);
  }
  std::string logs(const std::string& job) const { return agent.cli({"alloc", "logs", "-job", job}).out; }
  std::string story(const std::string& job) const {
    return agent.cli({"alloc", "status", newest_alloc(agent, job)}).out;
  }
  // The claims of the token, after checking its signature with the public keys that the agent publishes.
  std::string claims(const std::string& token) const {
    const auto keys = agent.get("/.well-known/jwks.json");
    const auto document = core::json::parse(keys.body);
    REQUIRE(document.ok());
    const auto all = document->root().find("keys").value;
    const auto read = net::secure::read_jwt(token, [&](const net::secure::JwtSignature& given) {
      const auto member = [&](std::size_t i, const char* name) {
        return std::string(all.element(i).find(name).value.string());
      };
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (member(i, "kid") != given.key_id || member(i, "alg") != "RS256") continue;
        const auto key = net::tls::PublicKey::rsa(net::secure::from_url_base64(member(i, "n")).value_or(""),
                                                  net::secure::from_url_base64(member(i, "e")).value_or(""));
        return key.ok() && key->signed_by(given.algorithm, given.text, given.signature);
      }
      return false;
    });
    return read.ok() ? *read : "forged";
  }

  Directory data;
  Agent agent;
};

std::string line(const std::string& text, std::size_t n) {
  std::size_t at = 0;
  for (; n > 0 && at != std::string::npos; --n) at = text.find('\n', at) + 1;
  return text.substr(at, text.find('\n', at) - at);
}

}  // namespace

TEST_CASE("a task is given tokens that say who it is, and new ones in time", "[integration][identity]") {
  Host host("server {\n  oidc_issuer = \"https://nomad.example\"\n}\n");
  host.run(
      with_blocks("who", R"(
      identity {
        env  = true
        file = true
      }
      identity {
        name        = "aws"
        aud         = ["sts"]
        file        = true
        ttl         = "25s"
        change_mode = "signal"
        change_signal = "SIGHUP"
      }
)",
                  "trap 'cat secrets/nomad_aws.jwt; echo' HUP\necho $NOMAD_TOKEN; cat secrets/nomad_aws.jwt; "
                  "echo; stat -c %a secrets/nomad_token\nwhile :; do sleep 0.1; done"));
  REQUIRE(await([&] { return line(host.logs("who"), 2) == kTokenMode; }));
  const auto own = host.claims(line(host.logs("who"), 0)), aws = host.claims(line(host.logs("who"), 1));
  CHECK(own.find(R"("sub":"global:default:who:g:main:default","aud":"nomadproject.io")") !=
        std::string::npos);
  CHECK(own.find("https://nomad.example") != std::string::npos);
  CHECK(aws.find(R"("aud":"sts")") != std::string::npos);
  CHECK(aws.find(R"("exp":)") != std::string::npos);
  REQUIRE(await([&] { return !line(host.logs("who"), 3).empty(); }, std::chrono::seconds(40)));
  CHECK(line(host.logs("who"), 3) != line(host.logs("who"), 1));
  CHECK(host.claims(line(host.logs("who"), 3)).find(R"("aud":"sts")") != std::string::npos);
  CHECK(await(
      [&] { return host.story("who").find("Identity[aws]: new token acquired") != std::string::npos; }));
  CHECK(host.agent.get("/.well-known/openid-configuration")
            .body.find("https://nomad.example/.well-known/jwks.json") != std::string::npos);
  // Tokens appear neither in the agent's log nor in the job.
  CHECK(host.agent.log().find(line(host.logs("who"), 0)) == std::string::npos);
  CHECK(host.agent.get("/v1/job/who").body.find("eyJ") == std::string::npos);
}

TEST_CASE("a task uses the API through the socket in its directory", "[integration][identity][task-api]") {
  Host host;
  REQUIRE(host.agent.cli({"var", "put", "nomad/jobs/caller", "k=horse"}).code == 0);
  host.run(with_blocks("caller", "      identity {\n        env = true\n      }\n",
                       "export NOMAD_ADDR=$NOMAD_UNIX_ADDR\n" + nomad({}).front() +
                           " var get -item=k nomad/jobs/caller; echo; exec sleep 100000"));
  REQUIRE(await([&] { return line(host.logs("caller"), 0) == "horse"; }));

  std::string socket;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(host.data.path()))
    if (entry.path().filename() == "api.sock") socket = entry.path();
  REQUIRE_FALSE(socket.empty());
  const auto ask = [&](const std::string& token) {
    net::http::Outgoing request{.target = "/v1/regions"};
    if (!token.empty()) request.headers.set("X-Nomad-Token", token);
    const auto answer = net::http::fetch({.server = {.host = socket, .port = 0}, .base_path = {}}, request);
    return answer.ok() ? std::to_string(answer->status) + " " + answer->body.text() : "";
  };
  CHECK(ask("") == "401 Unauthorized");
  CHECK(ask("a.forged.token") == "403 Forbidden");
  CHECK(ask("unknown") == "403 Forbidden");

  host.agent.signal(SIGKILL);
  host.agent.wait();
  CHECK(ask("").empty());
  host.agent.start();
  REQUIRE(ready(host.agent));
  CHECK(await([&] { return ask("") == "401 Unauthorized"; }));
  REQUIRE(host.agent.cli({"job", "stop", "-detach", "caller"}).code == 0);
  CHECK(await([&] { return !std::filesystem::exists(socket); }));
}

TEST_CASE("a task gets a token of Vault from the servers, and its templates read secrets",
          "[integration][vault]") {
  FakeVault vault;
  vault.start();
  vault.put("secret/shop", R"({"password":"horse"})");
  vault.put("kv/shop", R"({"user":"staple"})");
  Host host(vault.config("  token = \"" + std::string(FakeVault::kServerToken) +
                         "\"\n  create_from_role = \"nomad\"\n"));
  host.run(with_blocks(
      "shop", R"(
      vault {
        policies = ["shop"]
      }
      template {
        destination = "secrets/x"
        data        = "{{ with secret \"secret/shop\" }}{{ .Data.data.password }}{{ end }} {{ with secret \"kv/shop\" }}{{ .Data.user }}{{ end }} {{ with secret \"database/creds/x\" }}{{ .Data.username }}{{ end }}\n"
      }
)",
      "cat secrets/x; echo $VAULT_TOKEN; cat secrets/vault_token; stat -c ' %a' secrets/vault_token; "
      "exec sleep 100000"));
  REQUIRE(await([&] { return !line(host.logs("shop"), 2).empty(); }));
  CHECK(line(host.logs("shop"), 0).starts_with("horse staple user-"));
  const auto token = line(host.logs("shop"), 1);
  CHECK(token.starts_with("s.token-"));
  CHECK(line(host.logs("shop"), 2) == token + " " + kTokenMode);
  CHECK(vault.last("create").find("/v1/auth/token/create/nomad") == 0);
  CHECK(vault.last("create").find(R"("policies":["shop"])") != std::string::npos);
  // The lease is renewed, so the credentials stay the same.
  REQUIRE(await([&] { return vault.last("renewals") >= "2"; }));
  CHECK(line(host.logs("shop"), 3).empty());
  CHECK(host.agent.log().find(token) == std::string::npos);
  CHECK(host.agent.log().find("horse") == std::string::npos);

  SECTION("an agent that starts again goes on with the token") {
    host.agent.signal(SIGKILL);
    host.agent.wait();
    host.agent.start();
    REQUIRE(ready(host.agent));
    REQUIRE(host.agent.cli({"job", "stop", "-detach", "shop"}).code == 0);
    CHECK(await([&] { return vault.last("revoked") == token; }));
  }
  SECTION("a task whose token is taken back gets another one, and is started again") {
    vault.revoke_all(2);
    host.run(with_blocks("other", "      vault {\n        change_mode = \"restart\"\n      }\n",
                         "echo $VAULT_TOKEN; exec sleep 100000"));
    REQUIRE(await([&] { return !line(host.logs("other"), 0).empty(); }));
    vault.revoke_all(3600);
    REQUIRE(await([&] { return !line(host.logs("other"), 1).empty(); }));
    CHECK(line(host.logs("other"), 1) != line(host.logs("other"), 0));
    CHECK(await(
        [&] { return host.story("other").find("Vault: new Vault token acquired") != std::string::npos; }));
  }
}

TEST_CASE("a task logs in to Vault with its identity", "[integration][vault][identity]") {
  FakeVault vault;
  vault.start();
  Host host(vault.config("  default_identity {\n    aud = [\"vault.io\"]\n    ttl = \"1h\"\n  }\n"));
  host.run(with_blocks("shop",
                       "      vault {\n        role = \"shop\"\n        disable_file = true\n      }\n",
                       "echo $VAULT_TOKEN; ls secrets; exec sleep 100000"));
  REQUIRE(await([&] { return line(host.logs("shop"), 0).starts_with("s.token-"); }));
  CHECK(line(host.logs("shop"), 1) == "api.sock");  // and no vault_token
  CHECK(line(host.logs("shop"), 2).empty());
  CHECK(vault.last("role") == "shop");
  const auto claims = host.claims(vault.last("login"));
  CHECK(claims.find(R"(:vault_default","aud":"vault.io")") != std::string::npos);
  CHECK(claims.find(R"("vault_role":"shop")") != std::string::npos);
}

TEST_CASE("a task that needs Vault is not placed where there is none", "[integration][vault]") {
  Host host;
  host.run(with_blocks("shop", "      vault {}\n", "exec sleep 100000"));
  CHECK(await([&] {
    return host.agent.cli({"job", "status", "shop"}).out.find("missing Vault") != std::string::npos;
  }));
}

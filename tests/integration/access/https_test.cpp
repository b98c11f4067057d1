// SPDX-License-Identifier: MPL-2.0
// The HTTP API over TLS, with certificates that `nomad tls` makes.
#include <signal.h>

#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

// The agents look for no Consul and no container engine of this host.
std::string nobody() {
  static const auto port = std::to_string(free_ports().http);
  return "consul {\n  address = \"127.0.0.1:" + port + "\"\n}\n";
}
const std::string kDev = "client {\n  options = { \"driver.allowlist\" = \"raw_exec\" }\n}\n";

// A folder with an authority and a certificate for each kind of agent and for a user.
class Certificates {
 public:
  Certificates() {
    make({"ca", "create"});
    make({"cert", "create", "-server"});
    make({"cert", "create", "-client"});
    make({"cert", "create", "-cli"});
  }
  std::string path(const std::string& name) const { return folder_.path() + "/" + name; }
  std::string ca() const { return path("nomad-agent-ca.pem"); }
  // The settings of an agent with the certificate of this kind.
  std::string config(const std::string& kind, const std::string& more = "") const {
    const auto base = path("global-" + kind + "-nomad");
    return "tls {\n  http = true\n  ca_file = \"" + ca() + "\"\n  cert_file = \"" + base +
           ".pem\"\n  key_file = \"" + base + "-key.pem\"\n" + more + "}\n" + nobody();
  }
  Ran make(const std::vector<std::string>& words) const {
    std::string line = "cd '" + folder_.path() + "' && exec '" + nomad({}).front() + "' tls";
    for (const auto& word : words) line += " " + word;
    auto ran = run({"sh", "-c", line});
    INFO(ran.err);
    REQUIRE(ran.code == 0);
    return ran;
  }

 private:
  Directory folder_;
};

std::string https(const Agent& agent) { return "https://localhost:" + std::to_string(agent.ports().http); }

Ran curl(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"curl", "-sS", "-m", "20"});
  return run(arguments);
}

// The command with the agent's address and, unless it is empty, the file of an authority.
Ran ask(const Agent& agent, const std::string& ca, std::vector<std::string> words,
        std::vector<std::string> environment = {}) {
  environment.insert(environment.end(), {"NOMAD_ADDR=" + https(agent), "NOMAD_CACERT=" + ca});
  return run(nomad(std::move(words)), environment);
}

bool serves(const Agent& agent, const std::string& ca) {
  return await([&] { return ask(agent, ca, {"server", "members"}).code == 0; });
}

}  // namespace

TEST_CASE("an agent with a certificate speaks https, and says so to those who do not",
          "[integration][https]") {
  const Certificates certificates;
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = certificates.config("server") + kDev,
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(serves(agent, certificates.ca()));
  CHECK_FALSE(has(agent.log(), "no effect"));

  const auto url = https(agent) + "/v1/agent/self";
  CHECK(has(curl({"--cacert", certificates.ca(), url}).out, "\"EnableHTTP\":true"));
  CHECK(curl({url}).code == 60);  // curl's code for a certificate that it does not trust
  const auto plain = agent.address();
  CHECK(curl({plain + "/v1/agent/self"}).out == "Client sent an HTTP request to an HTTPS server.\n");

  const auto unknown = ask(agent, "", {"node", "status"});
  CHECK(unknown.code == 1);
  CHECK(has(unknown.err, "x509: certificate signed by unknown authority\nName the CA certificate"));
  const auto unencrypted = run(nomad({"node", "status", "-address=" + plain}));
  CHECK(unencrypted.code == 1);
  CHECK(has(unencrypted.err, "the address must begin with https://"));
  const auto other_name = ask(agent, certificates.ca(), {"node", "status", "-tls-server-name=example.org"});
  CHECK(has(other_name.err,
            "certificate is valid for server.global.nomad, localhost, 127.0.0.1, not example.org"));
  CHECK(ask(agent, "", {"node", "status", "-tls-skip-verify"}).code == 0);
  CHECK(ask(agent, "", {"node", "status"}, {"NOMAD_SKIP_VERIFY=true"}).code == 0);
  const auto no_file = ask(agent, "/nowhere.pem", {"node", "status"});
  CHECK(has(no_file.err, "Error initializing client: /nowhere.pem: No such file or directory"));
}

TEST_CASE("an agent that verifies its clients wants a certificate", "[integration][https]") {
  const Certificates certificates;
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = certificates.config("server", "  verify_https_client = true\n") + kDev,
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(agent.says("agent started!"));
  const auto refused = ask(agent, certificates.ca(), {"node", "status"});
  CHECK(refused.code == 1);
  CHECK(has(refused.err, "The agent requires a client certificate"));
  const auto base = certificates.path("global-cli-nomad");
  const auto taken = ask(agent, certificates.ca(), {"node", "status"},
                         {"NOMAD_CLIENT_CERT=" + base + ".pem", "NOMAD_CLIENT_KEY=" + base + "-key.pem"});
  INFO(taken.err);
  CHECK(taken.code == 0);
}

TEST_CASE("SIGHUP has the certificate read again, and a bad one changes nothing", "[integration][https]") {
  const Certificates before, after;
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = before.config("server") + kDev,
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(serves(agent, before.ca()));
  agent.configure(after.config("server") + kDev);
  agent.signal(SIGHUP);
  REQUIRE(serves(agent, after.ca()));
  CHECK(has(ask(agent, before.ca(), {"server", "members"}).err, "unknown authority"));
  CHECK_FALSE(has(agent.log(), "only a restart applies it"));

  const auto file = after.path("global-server-nomad.pem");
  REQUIRE(run({"sh", "-c", "echo nonsense >'" + file + "'"}).code == 0);
  agent.signal(SIGHUP);
  CHECK(agent.says("==> tls: " + file + ": no usable certificate in PEM format"));
  CHECK(ask(agent, after.ca(), {"server", "members"}).code == 0);
}

TEST_CASE("a server passes alloc exec on to a client that speaks https, and whose port is closed",
          "[integration][https]") {
  const Certificates certificates;
  Directory server_data, client_data;
  const auto closed = std::to_string(free_ports().http);
  const std::string checked = "  verify_server_hostname = true\n  verify_https_client = false\n";
  Agent server({.arguments = {},
                .config = certificates.config("server", checked) +
                          "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n",
                .data_dir = server_data.path(),
                .ports = {}});
  Agent client(
      {.arguments = {},
       .config = certificates.config("client", checked) + "advertise { http = \"127.0.0.1:" + closed +
                 "\" }\n" +
                 "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"127.0.0.1:" +
                 std::to_string(server.ports().rpc) +
                 "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\", \"driver.allowlist\" = "
                 "\"raw_exec\" }\n}\n",
       .data_dir = client_data.path(),
       .ports = {}});
  server.start();
  client.start();
  const auto ca = certificates.ca();
  REQUIRE(await([&] { return has(ask(server, ca, {"node", "status"}).out, "ready"); }));
  Directory jobs;
  const auto ran =
      ask(server, ca, {"job", "run", "-detach", jobs.file("box.nomad", command_job("box", "sleep 1000"))});
  INFO(ran.err);
  REQUIRE(ran.code == 0);
  REQUIRE(await([&] { return has(ask(server, ca, {"job", "status", "box"}).out, " run  "); }));
  Ran inside;
  CHECK(await([&] {
    inside = ask(server, ca, {"alloc", "exec", "-job", "box", "echo", "from", "inside"});
    return inside.out == "from inside\n";
  }));
  INFO(inside.err);
  CHECK(has(curl({"--cacert", ca, https(server) + "/v1/nodes"}).out, "\"Status\":\"ready\""));
  ask(server, ca, {"job", "stop", "-detach", "box"});
  await([&] { return has(ask(server, ca, {"job", "status", "box"}).out, "complete"); });
}

TEST_CASE("certificates are not overwritten, and errors in flags are told", "[integration][https][cli]") {
  const Certificates certificates;
  const auto second = certificates.make({"cert", "create", "-server", "-additional-ipaddress=10.0.0.7"});
  CHECK(has(second.out, "Server Certificate saved to: global-server-nomad-1.pem\n"));
  const auto shown = run(nomad({"tls", "cert", "info", certificates.path("global-server-nomad-1.pem")}));
  CHECK(has(shown.out, "Common Name   = CN=server.global.nomad\n"));
  CHECK(has(shown.out, "IP Addresses  = 127.0.0.1, 10.0.0.7\n"));
  const auto again = run(
      {"sh", "-c", "cd '" + certificates.path("") + "' && exec '" + nomad({}).front() + "' tls ca create"});
  CHECK(again.code == 1);
  CHECK(again.err == "CA file 'nomad-agent-ca.pem' already exists\n");
  CHECK(has(run(nomad({"tls", "cert", "create"})).err, "Please provide either -server, -client, or -cli"));
  CHECK(has(run(nomad({"tls", "ca", "create", "-days=0"})).err, "-days must be from 1 to"));
  CHECK(has(run(nomad({"tls", "cert", "info", "/nowhere"})).err, "/nowhere: No such file or directory"));
}

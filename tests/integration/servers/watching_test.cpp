// SPDX-License-Identifier: MPL-2.0
// What tasks learn of services, variables and secrets through templates and DNS, also while servers or Consul
// fail.
#include <catch2/catch.hpp>

#include <csignal>

#include "net/http/client/client.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/watching.h"
#include "tests/integration/stand_ins/fake_consul.h"
#include "tests/integration/stand_ins/fake_keys.h"
#include "tests/integration/stand_ins/fake_vault.h"

using namespace integration;
using namespace integration::watching;
using namespace std::chrono_literals;

namespace {

struct Single {
  explicit Single(const std::string& config)
      : agent({.arguments = {"-dev"},
               .config = client_block() + config,
               .data_dir = data.path(),
               .ports = {}}) {
    agent.start();
  }
  Directory data;
  Agent agent;
};

// Returns the management token, with which the agent is asked from now on.
std::string bootstrap(Agent& agent) {
  std::string token = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
  REQUIRE(await([&] { return agent.cli({"acl", "bootstrap", "-"}, token).code == 0; }));
  agent.ask_with(token);
  REQUIRE(ready(agent));
  return token;
}

}  // namespace

TEST_CASE("services, checks, DNS and templates outlast the loss of the leader and of all servers",
          "[integration][services][dns][template]") {
  // No node is taken for lost during the test. The last brace is that of the server block.
  Servers servers("  heartbeat_grace = \"10m\"\n}\nconsul {\n  address = \"127.0.0.1:" +
                  std::to_string(free_ports().http) + "\"\n");
  REQUIRE(servers.leader() >= 0);
  const auto dns = free_ports().http;
  std::string addresses;
  for (const auto& ports : servers.ports()) addresses += "\"" + rpc_of(ports) + "\", ";
  Directory data;
  Agent client({.arguments = {},
                .config = client_block("  network_interface = \"lo\"\n  servers = [" + addresses + "]\n") +
                          absent_consul() + "dns {\n  enabled = true\n  tasks = false\n  port = " +
                          std::to_string(dns) + "\n}\n",
                .data_dir = data.path(),
                .ports = {}});
  client.start();
  REQUIRE(ready(client));
  const auto check =
      "port = \"5432\"\n tags = [\"main\"]\n check {\n type = \"script\"\n command = \"/bin/sh\"\n"
      " args = [\"-c\", \"test ! -e " +
      data.path() +
      "/sick || exit 2\"]\n interval = \"1s\"\n"
      " timeout = \"5s\"\n }";
  const auto db_at = [&](const std::string& address) {
    return Job{.id = "db",
               .in_group = "update { min_healthy_time = \"3s\" }\n" + native("db", address, check) +
                           native("unasked", "192.0.2.50")};
  };
  const auto is_known_at = [&](const std::string& address) {
    CHECK(line_in(client, "app", "local/db", address) == address);
    CHECK(await([&] { return resolved(dns, "db.service.nomad") == "db.service.nomad A " + address + "\n"; }));
  };
  submit(client, db_at("192.0.2.1"));
  submit(client,
         {.id = "app",
          .in_task = file("local/db", R"({{ range nomadService "main.db" }}{{ .Address }}{{ end }})")});
  is_known_at("192.0.2.1");
  CHECK(resolved(dns, "main.db.service.nomad", ns_t_srv) ==
        "main.db.service.nomad SRV 5432 c0000201.addr.nomad\n");
  const auto db = newest_alloc(client, "db"), app = newest_alloc(client, "app");
  const auto checks = "/v1/client/allocation/" + db + "/checks";
  CHECK(has(client, checks, R"("Status":"success")"));

  const int first = servers.leader();
  servers.kill(first);
  REQUIRE(await([&] { return servers.leader() >= 0; }));
  submit(servers[servers.leader()], db_at("192.0.2.2"));
  is_known_at("192.0.2.2");
  // This takes min_healthy_time, in which the agent's copy of the catalogue catches up.
  CHECK(has(client, "/v1/job/db/deployment", R"("HealthyAllocs":1)"));

  for (int i = 0; i < 3; ++i)
    if (i != first) servers[i].signal(SIGSTOP);
  CHECK(resolved(dns, "db.service.nomad") == "db.service.nomad A 192.0.2.2\n");
  CHECK(resolved(dns, "unasked.service.nomad") == "unasked.service.nomad A 192.0.2.50\n");
  data.file("sick", "");
  CHECK(has(client, checks, R"("Status":"failure")"));
  CHECK(client.get("/v1/client/fs/cat/" + app + "?path=main/local/db").body == "192.0.2.2\n");

  for (int i = 0; i < 3; ++i) i == first ? servers[i].start() : servers[i].signal(SIGCONT);
  REQUIRE(await([&] {
    return client.cli({"job", "run", "-detach", "-"}, db_at("192.0.2.3").text()).code == 0;
  }));
  is_known_at("192.0.2.3");
  CHECK(newest_alloc(client, "app") == app);
  for (const std::string job : {"db", "app"}) {
    CHECK(client.remove("/v1/job/" + job).status == 200);
    CHECK(await([&] { return client_status(client, job) == "complete"; }));
  }
  CHECK(await([&] { return resolved(dns, "db.service.nomad").empty(); }));
}

// In a network of its own, because a node without Consul looks for one at the default address.
TEST_CASE("without Consul, templates find services that name no provider, at the address of their group",
          "[integration][services][template][network]") {
  Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(run({"test", "-x", "/usr/sbin/nft"}).code == 0 ? "" : "nft (nftables)")) return;
  Directory data;
  Agent agent(
      {.arguments = {},
       .config =
           "bind_addr = \"" + network.address(0) +
           "\"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\n" +
           client_block("  network_interface = \"eth0\"\n  bridge_network_subnet = \"172.26.64.0/24\"\n"),
       .data_dir = data.path(),
       .ports = {4646, 4647, 4648},
       .host = network.address(0)});
  ::setenv("CONSUL_HTTP_ADDR", "", 1);  // a node with an address of Consul would wait for it
  network.on_host(0, [&] { agent.start(); });
  ::unsetenv("CONSUL_HTTP_ADDR");
  REQUIRE(ready(agent));
  submit(agent, {.id = "app",
                 .in_task = file(
                     "local/x",
                     R"({{ range services }}{{ .Name }}{{ end }} )"
                     R"({{ range service "v1.db@dc1" }}{{ slice .Address 0 10 }}x:{{ .Port }}{{ end }})")});
  REQUIRE(await([&] { return client_status(agent, "app") == "running"; }));
  submit(agent, {.id = "db", .in_group = R"(
    network {
      mode = "bridge"
      port "sql" { to = 5432 }
    }
    service {
      name         = "db"
      port         = "sql"
      tags         = ["v1"]
      address_mode = "alloc"
    })"});
  CHECK(line_in(agent, "app", "local/x", "db 172.26.64.x:5432") == "db 172.26.64.x:5432");
  for (const std::string job : {"db", "app"}) {
    CHECK(agent.remove("/v1/job/" + job).status == 200);
    CHECK(await([&] { return client_status(agent, job) == "complete"; }, 40s));
  }
}

TEST_CASE("a deployment waits for an http check of the node, and a service can be deleted by hand",
          "[integration][services][deployment]") {
  FakeKeys web;  // answers 404 for a path until something is put there
  web.start();
  Single single(absent_consul());
  auto& agent = single.agent;
  REQUIRE(ready(agent));
  submit(agent,
         {.id = "web",
          .in_group = "update { min_healthy_time = \"1ms\" }\n" +
                      native("web", "127.0.0.1",
                             "port = \"" + std::to_string(web.port()) +
                                 "\"\n check {\n type = \"http\"\n path = \"/health\"\n interval = \"1s\"\n"
                                 " timeout = \"5s\"\n }")});
  REQUIRE(await([&] { return client_status(agent, "web") == "running"; }));
  const auto alloc = newest_alloc(agent, "web");
  REQUIRE(has(agent, "/v1/client/allocation/" + alloc + "/checks", R"("StatusCode":404)"));
  CHECK_THAT(agent.get("/v1/job/web/deployment").body, Catch::Contains(R"("HealthyAllocs":0)"));
  web.put("/health", "{}");
  CHECK(has(agent, "/v1/job/web/deployment", R"("Status":"successful")"));

  const auto id = "_nomad-task-" + alloc + "-group-g-web-" + std::to_string(web.port());
  CHECK(agent.cli({"service", "delete", "web", id}).code == 0);
  CHECK(agent.get("/v1/service/web").body == "[]");
}

TEST_CASE("on_update says which results of a check a deployment accepts",
          "[integration][services][deployment]") {
  Single single(absent_consul());
  auto& agent = single.agent;
  REQUIRE(ready(agent));
  const auto deploy = [&](const std::string& id, const std::string& on_update, const std::string& code,
                          const std::string& deadline) {
    submit(
        agent,
        {.id = id,
         .in_group = "update {\n min_healthy_time = \"1ms\"\n healthy_deadline = \"" + deadline + "\"\n }\n" +
                     native(id, "127.0.0.1",
                            "on_update = \"" + on_update +
                                "\"\n check {\n type = \"script\"\n task = \"main\"\n command = \"/bin/sh\"\n"
                                " args = [\"-c\", \"exit " +
                                code + "\"]\n interval = \"1s\"\n timeout = \"5s\"\n }")});
  };
  deploy("ignored", "ignore", "2", "5m");
  deploy("warned", "ignore_warnings", "1", "5m");
  deploy("critical", "ignore_warnings", "2", "3s");
  deploy("required", "require_healthy", "1", "3s");
  for (const std::string id : {"ignored", "warned"})
    CHECK(has(agent, "/v1/job/" + id + "/deployment", R"("Status":"successful")"));
  for (const std::string id : {"critical", "required"})
    CHECK(has(agent, "/v1/job/" + id + "/deployment", R"("UnhealthyAllocs":1)"));
}

TEST_CASE(
    "a service's metadata reaches the API, SQL and templates; a canary has its own until it is promoted",
    "[integration][services][template][deployment]") {
  Single single(absent_consul());
  auto& agent = single.agent;
  REQUIRE(ready(agent));
  const auto web = [](const std::string& version) {
    return Job{.id = "web",
               .in_group = "update {\n canary = 1\n min_healthy_time = \"1ms\"\n }\n" +
                           native("web", "192.0.2." + version,
                                  "tags = [\"live\"]\n canary_tags = [\"trial\"]\n"
                                  " meta { stage = \"${NOMAD_JOB_NAME}-" +
                                      version + "\" }\n canary_meta { stage = \"canary\" }"),
               .command = "exec sleep 10000" + version};
  };
  const auto shows = [&](const std::string& line) { CHECK(line_in(agent, "app", "local/x", line) == line); };
  const auto first = agent.cli({"job", "run", "-detach", "-"}, web("1").text());
  REQUIRE(first.code == 0);
  CHECK_THAT(first.out + first.err, !Catch::Contains("no effect"));
  submit(agent, {.id = "app",
                 .in_task = file(
                     "local/x", R"({{ range nomadService "live.web" }}{{ .ServiceMeta.stage }}{{ end }}/)"
                                R"({{ range nomadService "trial.web" }}{{ .ServiceMeta.stage }}{{ end }})")});
  shows("web-1/");
  CHECK(await([&] { return agent.sql("SELECT json_extract(meta, '$.stage') FROM services") == "web-1\n"; }));
  CHECK_THAT(agent.cli({"service", "info", "-verbose", "web"}).out, Catch::Contains("Meta stage   = web-1"));
  REQUIRE(has(agent, "/v1/job/web/deployment", R"("Status":"successful")"));

  submit(agent, web("2"));
  shows("web-1/canary");
  CHECK_THAT(
      agent.get("/v1/service/web?filter=Meta.stage%3D%3Dcanary").body,
      Catch::Contains(R"("Meta":{"stage":"canary"},"Address":"192.0.2.2")") && !Catch::Contains("192.0.2.1"));
  REQUIRE(has(agent, "/v1/job/web/deployment", R"("HealthyAllocs":1)"));
  REQUIRE(agent.cli({"job", "promote", "-detach", "web"}).code == 0);
  shows("web-2/");
}

TEST_CASE("templates go on after Consul has lost its keys, except those that are rendered once",
          "[integration][template][consul]") {
  FakeKeys keys;
  keys.start();
  for (const auto* colour : {"red", "green", "blue"}) keys.put("colour", colour);
  Single single(keys.config());
  auto& agent = single.agent;
  REQUIRE(ready(agent));
  const std::string colour = R"({{ key "colour" }})";
  submit(agent,
         {.id = "app", .in_task = file("local/once", colour, "once = true") + file("local/x", colour)});
  REQUIRE(line_in(agent, "app", "local/x", "blue") == "blue");
  keys.start();
  REQUIRE(await([&] { return keys.waiting("/v1/kv/colour") == 1; }));
  CHECK(line_in(agent, "app", "local/x", "blue") == "blue");
  keys.put("colour", "black");  // at a lower index than before
  CHECK(line_in(agent, "app", "local/x", "black") == "black");
  CHECK(line_in(agent, "app", "local/once", "blue") == "blue");
}

TEST_CASE("a deployment goes on when Consul has lost the checks that it waits for",
          "[integration][services][consul][deployment]") {
  FakeConsul consul("sesame");
  consul.start();
  REQUIRE(net::http::fetch(*net::http::parse_url(consul.address(), 0), {.target = "/fail-checks"}).ok());
  Single single(consul.config());
  auto& agent = single.agent;
  REQUIRE(ready(agent));
  submit(agent, {.id = "web", .in_group = R"(
    update { min_healthy_time = "1ms" }
    service {
      name = "web"
      port = "80"
      check {
        type     = "tcp"
        interval = "1s"
        timeout  = "1s"
      }
    })"});
  REQUIRE(await([&] { return client_status(agent, "web") == "running"; }));
  REQUIRE(
      has(agent, "/v1/client/allocation/" + newest_alloc(agent, "web") + "/checks", R"("Status":"failure")"));
  CHECK_THAT(agent.get("/v1/job/web/deployment").body, Catch::Contains(R"("HealthyAllocs":0)"));
  consul.start();
  CHECK(has(agent, "/v1/job/web/deployment", R"("Status":"successful")"));
  CHECK(consul.registered("web") == 1);
}

TEST_CASE("with ACLs a task reads the variables of its job and no others, and no event quotes them",
          "[integration][template][variables][access]") {
  Single single(absent_consul() + "acl {\n  enabled = true\n}\n");
  auto& agent = single.agent;
  bootstrap(agent);
  for (const std::string job : {"shop", "clumsy"})
    REQUIRE(await([&] { return agent.cli({"var", "put", "nomad/jobs/" + job, "k=horse"}).code == 0; }));
  const auto reading = [](const std::string& job, const std::string& use) {
    return file("local/x", "{{ with nomadVar \"nomad/jobs/" + job + "\" }}{{ " + use + " }}{{ end }}");
  };
  submit(agent, {.id = "shop", .in_task = reading("shop", ".k")});
  submit(agent, {.id = "other", .in_task = reading("shop", ".k")});
  submit(agent, {.id = "clumsy", .in_task = reading("clumsy", "parseInt .k")});
  CHECK(line_in(agent, "shop", "local/x", "horse") == "horse");
  CHECK(has(agent, "/v1/job/other/allocations",
            "nomad.var.block(nomad/jobs/shop@default.global) is not permitted"));
  CHECK(await([&] { return client_status(agent, "other") == "failed"; }));
  CHECK(has(agent, "/v1/job/clumsy/allocations", "error calling parseInt: the reason is not shown"));
  CHECK_THAT(agent.get("/v1/allocations").body + agent.log(), !Catch::Contains("horse"));
}

TEST_CASE("a policy that is attached to a job gives its templates and its token more variables",
          "[integration][template][variables][access]") {
  Single single(absent_consul() + "acl {\n  enabled = true\n}\n");
  auto& agent = single.agent;
  const auto token = bootstrap(agent);
  for (const std::string path : {"shared/db", "nomad/jobs/shop", "nomad/jobs/shop2", "private"})
    REQUIRE(await([&] { return agent.cli({"var", "put", path, "k=horse"}).code == 0; }));
  const std::string rules =
      "namespace \"default\" {\nvariables {\npath \"shared/*\" { capabilities = [\"read\"] }\n}\n}\n";
  CHECK_THAT(agent.cli({"acl", "policy", "apply", "-job=shop", "shared", "-"}, rules).err,
             Catch::Contains("-namespace is required if -job is set"));
  CHECK_THAT(agent
                 .put("/v1/acl/policy/p",
                      R"({"Name":"p","Rules":"node { policy = \"read\" }","JobACL":{"JobID":"j"}})")
                 .body,
             Catch::Contains("namespace must be set to set job ID"));
  CHECK_THAT(
      agent.cli({"acl", "policy", "apply", "-namespace=default", "-job=shop", "shared", "-"}, rules).out,
      Catch::Contains(R"(It applies to all tasks of job "shop" in namespace "default".)"));
  CHECK_THAT(agent.cli({"acl", "policy", "apply", "-namespace=defualt", "slip", "-"}, rules).err,
             Catch::Contains("there is no namespace \"defualt\""));
  CHECK(agent.cli({"acl", "policy", "apply", "-namespace=", "loose", "-"}, rules).out ==
        "Successfully wrote \"loose\" ACL policy!\n");
  CHECK_THAT(agent.cli({"acl", "policy", "info", "shared"}).out, Catch::Contains("JobID     = shop"));

  const auto files = file("local/x", "{{ with nomadVar \"shared/db\" }}{{ .k }}{{ end }}") +
                     file("local/list", "{{ range nomadVarList }}{{ .Path }};{{ end }}") +
                     "identity { env = true }\n";
  submit(agent, {.id = "shop",
                 .in_task = files,
                 .command = "printf %s $NOMAD_TOKEN >local/token; echo yes >local/ready; exec sleep 1000"});
  submit(agent, {.id = "shop2", .in_task = files});
  CHECK(line_in(agent, "shop", "local/x", "horse") == "horse");
  const std::string listed = "nomad/jobs/shop;shared/db;";
  CHECK(line_in(agent, "shop", "local/list", listed) == listed);
  CHECK(
      has(agent, "/v1/job/shop2/allocations", "nomad.var.block(shared/db@default.global) is not permitted"));

  REQUIRE(line_in(agent, "shop", "local/ready", "yes") == "yes");
  const auto own =
      agent.get("/v1/client/fs/cat/" + newest_alloc(agent, "shop") + "?path=main/local/token").body;
  agent.ask_with(own);
  CHECK(agent.get("/v1/var/shared/db").status == 200);
  CHECK(agent.get("/v1/services").status == 200);
  CHECK(agent.get("/v1/var/private").status == 403);
  CHECK(agent.get("/v1/job/shop").status == 403);
  agent.ask_with(token);
  REQUIRE(agent.cli({"acl", "policy", "delete", "shared"}).code == 0);
  agent.ask_with(own);
  CHECK(agent.get("/v1/var/shared/db").status == 403);
}

TEST_CASE("templates list and read secrets of a Vault with https, which other users of the host cannot read",
          "[integration][template][vault]") {
  FakeVault vault;
  vault.start();
  vault.put("secret/shop/a", R"({"p":"horse"})");
  vault.put("secret/shop/b", R"({"p":"staple"})");
  const Directory allocs;
  REQUIRE(run({"chmod", "755", allocs.path()}).code == 0);
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = client_block("  alloc_dir = \"" + allocs.path() + "\"\n") + absent_consul() +
                         vault.https_config("  tls_server_name = \"vault.example\"\n  token = \"" +
                                            std::string(FakeVault::kServerToken) + "\"\n"),
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  submit(agent,
         {.id = "shop",
          .in_task = "vault { policies = [\"shop\"] }\n" +
                     file("secrets/x", R"({{ range secrets "secret/shop" }}{{ . }}={{ with secret )"
                                       R"((print "secret/shop/" .) }}{{ .Data.data.p }};{{ end }}{{ end }})"),
          .command = "cp secrets/x local/x; exec sleep 100000"});
  CHECK(line_in(agent, "shop", "local/x", "a=horse;b=staple;") == "a=horse;b=staple;");
  const auto secrets = allocs.path() + "/" + newest_alloc(agent, "shop") + "/main/secrets";
  CHECK(run({"stat", "-c", "%a", secrets}).out == "700\n");
}

TEST_CASE("template render prints a template with the data of a file, or says what is missing",
          "[integration][template]") {
  const Directory files;
  const auto text =
      files.file("app.tpl", R"({{ key "port" }} {{ range nomadService "db" }}{{ .Address }}{{ end }})");
  const auto data = files.file(
      "data.json", R"({"kv": {"port": "80"}, "services": [{"Name": "db", "Address": "10.0.0.5"}]})");
  const auto whole = run(nomad({"template", "render", "-data", data, text}));
  CHECK(whole.code == 0);
  CHECK(whole.out == "80 10.0.0.5");
  const auto without = run(nomad({"template", "render", text}));
  CHECK(without.code == 1);
  CHECK_THAT(without.err, Catch::Contains("kv.block(port)"));
  const auto broken = run(nomad({"template", "render", files.file("bad.tpl", "\n{{ if }}")}));
  CHECK(broken.code == 1);
  CHECK_THAT(broken.err, Catch::Contains(":2: missing value for if"));
}

// SPDX-License-Identifier: MPL-2.0
// Permissions of agents with `acl { enabled = true }`, through every agent and interface, and agents without
// ACLs.
#include <catch2/catch.hpp>

#include <atomic>
#include <csignal>
#include <thread>

#include "net/http/client/client.h"
#include "net/http/server/server.h"
#include "tests/integration/harness/gossip.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/sockets.h"
#include "tests/support/test_loop.h"

using namespace integration;

namespace {

constexpr const char* kSecret = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

bool holds(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

std::string text_member(const std::string& json, const std::string& name) {
  const auto at = json.find("\"" + name + "\":\"");
  return at == std::string::npos
             ? ""
             : json.substr(at + name.size() + 4, json.find('"', at + name.size() + 4) - at - name.size() - 4);
}

// An agent in dev mode with ACLs; `agent` uses the management token made by the bootstrap.
struct Guarded {
  Directory data;
  Agent agent{{.arguments = {"-dev"},
               .config = "acl {\n  enabled = true\n}\n",
               .data_dir = data.path(),
               .ports = {}}};

  explicit Guarded(const std::string& more = "") {
    if (!more.empty()) agent.configure("acl {\n  enabled = true\n}\n" + more);
    agent.start();
    REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 4; }));
    const auto first = agent.cli({"acl", "bootstrap", "-"}, kSecret);
    INFO(first.out + first.err);
    REQUIRE(first.code == 0);
    CHECK(holds(first.out, kSecret));
    agent.ask_with(kSecret);
    REQUIRE(await([&] { return ready(agent); }));
  }
  void policy(const std::string& name, const std::string& rules) {
    const auto applied = agent.cli({"acl", "policy", "apply", name, "-"}, rules);
    INFO(applied.out + applied.err);
    REQUIRE(applied.code == 0);
  }
  // Creates a token with this policy and returns its secret.
  std::string token(const std::string& policy) {
    const auto made = agent.put("/v1/acl/token", R"({"Type":"client","Policies":[")" + policy + R"("]})");
    INFO(made.body);
    REQUIRE(made.status == 200);
    return text_member(made.body, "SecretID");
  }
};

}  // namespace

TEST_CASE("with ACLs each may what the policies of the token allow", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  REQUIRE(agent.cli({"namespace", "apply", "apps"}).code == 0);
  g.policy("readers", R"(namespace "default" { policy = "read" })");
  g.policy("team", R"(namespace "apps" { policy = "write" })");
  REQUIRE(agent.put("/v1/jobs", api_job("theirs", "sleep 600")).status == 200);
  REQUIRE(await([&] { return client_status(agent, "theirs") == "running"; }));
  const auto alloc = newest_alloc(agent, "theirs");
  const auto reader = g.token("readers"), team = g.token("team");

  agent.ask_with("");
  CHECK(agent.get("/v1/jobs").status == 403);
  CHECK(
      agent.get("/v1/jobs").body ==
      R"(Permission denied: no token was sent, and the request needs the capability list-jobs in namespace "default")");
  CHECK(agent.get("/v1/agent/health").status == 200);
  CHECK(agent.get("/v1/client/fs/logs/" + alloc + "?task=t&type=stdout&plain=true").status == 403);

  agent.ask_with(reader);
  CHECK(agent.get("/v1/job/theirs").status == 200);
  CHECK(agent.put("/v1/jobs", api_job("mine", "sleep 600")).status == 403);
  CHECK(agent.remove("/v1/job/theirs").status == 403);
  CHECK(agent.put("/v1/allocation/" + alloc + "/stop", "").status == 403);
  CHECK(agent.get("/v1/nodes").status == 403);
  CHECK(agent.get("/v1/acl/tokens").status == 403);
  CHECK(holds(agent.cli({"acl", "token", "self"}).out, "readers"));

  agent.ask_with(team);
  CHECK(agent.get("/v1/jobs").status == 403);
  CHECK(agent.get("/v1/jobs?namespace=*").body == "[]");
  CHECK(agent.get("/v1/job/theirs").status == 403);
  CHECK(agent.get("/v1/allocation/" + alloc).status == 403);
  CHECK_FALSE(holds(agent.get("/v1/namespaces").body, "\"default\""));
  CHECK(agent.put("/v1/jobs?namespace=apps", api_job("mine", "sleep 600")).status == 200);
  CHECK(holds(agent.get("/v1/jobs?namespace=*").body, "\"mine\""));

  agent.ask_with(kSecret);
  CHECK(agent.remove("/v1/job/theirs?purge=true").status == 200);
  CHECK(agent.remove("/v1/job/mine?purge=true&namespace=apps").status == 200);
  CHECK(await([] { return task_pid("theirs-marker") == 0 && task_pid("mine-marker") == 0; }));
}

TEST_CASE("what a token may ends when it is deleted, and with its policy", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  g.policy("readers", R"(namespace "default" { policy = "read" })");
  const auto reader = g.token("readers");
  const auto jobs_with = [&](const std::string& token) {
    agent.ask_with(token);
    const auto status = agent.get("/v1/jobs").status;
    agent.ask_with(kSecret);
    return status;
  };
  CHECK(jobs_with(reader) == 200);
  REQUIRE(agent.cli({"acl", "policy", "delete", "readers"}).code == 0);
  CHECK(jobs_with(reader) == 403);
  g.policy("readers", R"(namespace "*" { policy = "read" })");
  CHECK(jobs_with(reader) == 200);
  agent.ask_with(reader);
  const auto accessor = text_member(agent.get("/v1/acl/token/self").body, "AccessorID");
  agent.ask_with(kSecret);
  REQUIRE(agent.cli({"acl", "token", "delete", accessor}).code == 0);
  CHECK(jobs_with(reader) == 403);
  // The secret is neither in the state database nor in the operator log.
  CHECK(agent.sql("select count(*) from record where doc like '%" + reader + "%' or name like '%" + reader +
                  "%'") == "0\n");
  CHECK_FALSE(holds(agent.cli({"operator", "log"}).out, reader));
}

TEST_CASE("the first token is made once, and again only for who can write into the data directory",
          "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  agent.ask_with("");
  const auto again = agent.put("/v1/acl/bootstrap", "");
  CHECK(again.status == 400);
  const auto at = again.body.find("reset index: ");
  REQUIRE(at != std::string::npos);
  const auto index = again.body.substr(at + 13, again.body.find(')', at) - at - 13);
  REQUIRE(
      run({"sh", "-c", "printf %s " + index + " > " + g.data.path() + "/server/acl-bootstrap-reset"}).code ==
      0);
  const auto anew = agent.put("/v1/acl/bootstrap", "");
  CHECK(anew.status == 200);
  agent.ask_with(text_member(anew.body, "SecretID"));
  CHECK(agent.get("/v1/acl/tokens").status == 200);
  CHECK(agent.put("/v1/acl/bootstrap", "").status == 400);
}

TEST_CASE("a token holds on every server, and on a client", "[integration][access]") {
  Directory directories[4];
  std::vector<Ports> ports;
  for (int i = 0; i < 3; ++i) ports.push_back(free_ports());
  std::vector<std::unique_ptr<Agent>> servers;
  const std::string acl = "acl {\n  enabled = true\n}\n";
  for (int i = 0; i < 3; ++i)
    servers.push_back(std::make_unique<Agent>(Agent::Options{.arguments = {},
                                                             .config = acl + server_config(ports, 3),
                                                             .data_dir = directories[i].path(),
                                                             .ports = ports[static_cast<std::size_t>(i)]}));
  Agent client({.arguments = {},
                .config = acl + "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"" +
                          rpc_of(ports[0]) + "\", \"" + rpc_of(ports[1]) +
                          "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n",
                .data_dir = directories[3].path(),
                .ports = {}});
  for (auto& server : servers) server->start();
  client.start();
  REQUIRE(await([&] {
    return servers[1]
               ->put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kSecret + "\"}")
               .status == 200;
  }));
  for (const Agent* agent : {&client, servers[2].get()}) {
    REQUIRE(await([&] { return agent->get("/v1/jobs").status != 0; }));  // it may still be starting
    CHECK(agent->get("/v1/jobs").status == 403);
  }
  for (auto& server : servers) server->ask_with(kSecret);
  client.ask_with(kSecret);
  // The token works at once on every server.
  for (auto& server : servers) CHECK(server->get("/v1/jobs").status == 200);
  REQUIRE(await([&] { return ready(client); }));
  REQUIRE(client.put("/v1/jobs", api_job("told", "echo hello; sleep 600")).status == 200);
  REQUIRE(await([&] { return client_status(client, "told") == "running"; }));
  const auto logs = "/v1/client/fs/logs/" + newest_alloc(client, "told") + "?task=t&type=stdout&plain=true";
  CHECK(await([&] { return holds(client.get(logs).body, "hello"); }));
  // Any agent passes a request on to the server that it names. Their command lines differ.
  const std::string about = "/v1/agent/pprof/cmdline";
  const auto leads = [&](const Agent& server) {
    return holds(client.get("/v1/status/leader").body, rpc_of(server.ports()));
  };
  for (const auto& server : servers) {
    const auto own = server->get(about).body;
    const auto id = text_member(server->get("/v1/agent/schedulers").body, "server_id");
    for (const Agent* asked : {&client, servers[0].get()}) {
      CHECK(await([&] { return asked->get(about + "?server_id=" + id).body == own; }));
      CHECK(await([&] { return (asked->get(about + "?server_id=leader").body == own) == leads(*server); }));
    }
  }
  CHECK(holds(client.get("/v1/agent/host?server_id=leader").body, "HostData"));
  CHECK(client.get("/v1/agent/monitor?server_id=absent").status == 404);
  client.ask_with("");
  CHECK(client.get("/v1/agent/host?server_id=leader").status == 403);
  CHECK(client.get(logs).status == 403);
  CHECK(client.get("/v1/client/stats").status == 403);
  CHECK(client.get("/v1/agent/self").status == 403);
  client.ask_with("9b778dd9-f5f1-6f29-b4b4-9a5fa948757a");
  CHECK(client.get(logs).status == 403);
  client.ask_with(kSecret);
  CHECK(client.remove("/v1/job/told?purge=true").status == 200);
  CHECK(await([] { return task_pid("told-marker") == 0; }));
}

TEST_CASE("without ACLs everybody may everything, whatever token they show", "[integration][access]") {
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  agent.ask_with("no token of anybody");
  CHECK(agent.get("/v1/jobs").status == 200);
  CHECK(agent.put("/v1/jobs", api_job("free", "exit 0")).status == 200);
  CHECK(agent.get("/v1/acl/policies").status == 400);
  CHECK(agent.get("/v1/acl/policies").body == "ACL support disabled");
}

TEST_CASE("jobs run in namespaces that there are, on nodes of their pool", "[integration][access]") {
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = "client {\n  node_pool = \"gpu\"\n}\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  CHECK(holds(agent.cli({"node", "pool", "list"}).out, "gpu"));
  const auto lost = agent.put("/v1/jobs?namespace=apps", api_job("job", "sleep 600"));
  CHECK(lost.status == 500);
  CHECK(lost.body == "job \"job\" is in nonexistent namespace \"apps\"");
  REQUIRE(agent.cli({"namespace", "apply", "-description", "of teams", "apps"}).code == 0);
  const auto pooled = [](const std::string& pool) {
    auto job = api_job("job", "sleep 600");
    return job.insert(job.find("\"ID\":"), "\"NodePool\":\"" + pool + "\",");
  };
  REQUIRE(agent.put("/v1/jobs?namespace=apps", pooled("default")).status == 200);
  CHECK(
      await([&] { return holds(agent.get("/v1/job/job/evaluations?namespace=apps").body, "\"blocked\""); }));
  REQUIRE(agent.put("/v1/jobs?namespace=apps", pooled("gpu")).status == 200);
  CHECK(await([] { return task_pid("job-marker") != 0; }));
  const auto kept = agent.cli({"namespace", "delete", "apps"});
  CHECK(kept.code == 1);
  CHECK(holds(kept.err, "has non-terminal jobs"));
  CHECK(agent.remove("/v1/job/job?purge=true&namespace=apps").status == 200);
  CHECK(agent.cli({"namespace", "delete", "apps"}).code == 0);
  CHECK(await([] { return task_pid("job-marker") == 0; }));
}

TEST_CASE("who listens hears what happens, in the order in which it does", "[integration][access]") {
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(await([&] { return ready(agent); }));
  const auto url = net::http::parse_url(agent.address(), 4646);
  std::string heard;
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(40);
  std::thread listener([&] {
    net::http::Outgoing request{.method = net::http::Method::get,
                                .target = "/v1/event/stream?topic=Job:told&topic=Allocation:told"};
    (void)net::http::fetch_stream(*url, std::move(request), [&](core::ByteView bytes) {
      heard += bytes;
      return heard.find("\"ClientStatus\":\"complete\"") == std::string::npos &&
             std::chrono::steady_clock::now() < until;
    });
  });
  agent.put("/v1/jobs", api_job("other", "exit 0"));
  agent.put("/v1/jobs", api_job("told", "exit 0"));
  listener.join();
  const auto registered = heard.find("\"Type\":\"JobRegistered\""),
             planned = heard.find("\"Type\":\"PlanResult\"");
  CHECK(registered < planned);
  CHECK(planned != std::string::npos);
  CHECK(heard.find("\"Type\":\"AllocationUpdated\"") != std::string::npos);
  CHECK_FALSE(holds(heard, "\"other\""));
}

TEST_CASE("status finds objects of every kind and keeps its flags", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  REQUIRE(agent.cli({"namespace", "apply", "apps"}).code == 0);
  REQUIRE(agent.put("/v1/jobs?namespace=apps", api_job("sought", "sleep 600")).status == 200);
  for (const std::string list : {"allocations", "evaluations", "deployments", "nodes"}) {
    std::string id;
    agent.ask_with(kSecret);
    REQUIRE(await([&] {
      id = text_member(agent.get("/v1/" + list + "?namespace=apps").body, "ID");
      return !id.empty();
    }));
    agent.ask_with("");
    const auto shown =
        agent.cli({"status", std::string("-token=") + kSecret, "-namespace=apps", "-json", id.substr(0, 8)});
    CAPTURE(list, shown.err);
    CHECK(holds(shown.out, "\"ID\": \"" + id + "\""));
  }
}

namespace {

// Two services and a scaling policy in each of two groups.
constexpr const char* kTwoGroups = R"(job "listed" {
  dynamic "group" {
    for_each = ["a", "b"]
    labels   = [group.value]
    content {
      scaling { max = 3 }
      service {
        name     = "z-${group.value}"
        provider = "nomad"
      }
      service {
        name     = "y-${group.value}"
        provider = "nomad"
      }
      task "t" {
        driver = "raw_exec"
        config {
          command = "/bin/sleep"
          args    = ["600"]
        }
        resources {
          cpu    = 20
          memory = 16
        }
      }
    }
  }
})";

std::vector<std::string> ids_in(const HttpAnswer& answer) {
  INFO(answer.body);
  const auto list = core::json::parse(answer.body);
  REQUIRE(list.ok());
  std::vector<std::string> out;
  for (std::size_t i = 0; i < list->root().size(); ++i)
    out.emplace_back(list->root().element(i).find("ID").value.string());
  return out;
}

}  // namespace

TEST_CASE("the lists below jobs and nodes and allocations take filters and pages", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, kTwoGroups);
  INFO(ran.err);
  REQUIRE(ran.code == 0);
  REQUIRE(await([&] { return ids_in(agent.get("/v1/job/listed/services")).size() == 4; }));
  const auto node = "/v1/node/" + ids_in(agent.get("/v1/nodes")).front() + "/allocations?";
  const auto check = [&](const std::string& list, std::size_t count) {
    CAPTURE(list);
    const auto all = ids_in(agent.get(list));
    REQUIRE(all.size() == count);
    using Ids = std::vector<std::string>;
    CHECK(ids_in(agent.get(list + "filter=ID==%22" + all[1] + "%22")) == Ids{all[1]});
    CHECK(ids_in(agent.get(list + "reverse=true")) == Ids(all.rbegin(), all.rend()));
    const auto first = agent.get(list + "per_page=1");
    CHECK(ids_in(first) == Ids{all[0]});
    CHECK(holds(first.headers, all[1]));
    CHECK(ids_in(agent.get(list + "next_token=" + all[1])) == Ids(all.begin() + 1, all.end()));
    CHECK(agent.get(list + "filter=Nothing==1").status == 400);
  };
  check("/v1/job/listed/services?", 4);
  check("/v1/allocation/" + newest_alloc(agent, "listed") + "/services?", 2);
  check("/v1/scaling/policies?", 2);
  check(node, 2);
  std::string changed = kTwoGroups;
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, changed.replace(changed.find("600"), 3, "601")).code ==
          0);
  REQUIRE(await([&] { return ids_in(agent.get("/v1/job/listed/deployments")).size() == 2; }));
  check("/v1/job/listed/deployments?", 2);

  g.policy("nodes", R"(node { policy = "read" })");
  g.policy("both", R"(node { policy = "read" } namespace "default" { policy = "read" })");
  const auto nodes = g.token("nodes"), both = g.token("both");
  agent.ask_with(nodes);
  CHECK(agent.get(node + "per_page=1&filter=Job.Meta.absent==1").body == "[]");
  agent.ask_with(both);
  CHECK(ids_in(agent.get(node + "per_page=1")).size() == 1);
  CHECK(ids_in(agent.get("/v1/scaling/policies?namespace=*")).size() == 2);
}

TEST_CASE("a search finds scaling policies and deployments but nothing that the token may not see",
          "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  REQUIRE(agent.cli({"namespace", "apply", "hidden"}).code == 0);
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, kTwoGroups).code == 0);
  REQUIRE(await([&] { return !newest_alloc(agent, "listed").empty(); }));
  const auto policy = ids_in(agent.get("/v1/scaling/policies")).front(),
             alloc = newest_alloc(agent, "listed"), deployment = ids_in(agent.get("/v1/deployments")).front();
  const auto finds = [&](const std::string& text, const std::string& what) {
    const bool by_prefix =
        holds(agent.put("/v1/search?namespace=*", R"({"Prefix":")" + text + "\"}").body, what);
    const bool fuzzy =
        holds(agent.put("/v1/search/fuzzy?namespace=*", R"({"Text":")" + text + "\"}").body, what);
    return std::string(by_prefix ? "prefix " : "") + (fuzzy ? "fuzzy" : "");
  };
  CHECK(finds(policy.substr(0, 8), policy) == "prefix fuzzy");
  CHECK(finds(deployment.substr(0, 8), deployment) == "prefix fuzzy");
  CHECK(finds("hid", "hidden") == "prefix fuzzy");
  CHECK(finds("listed", alloc) == "fuzzy");
  g.policy("lister",
           R"(namespace "default" { capabilities = ["list-jobs"] } namespace "other" { policy = "read" })");
  agent.ask_with(g.token("lister"));
  CHECK(finds("lis", "listed") == "");  // as in Nomad, searching for jobs takes read-job
  CHECK(finds("def", R"("namespaces":[)") == "prefix fuzzy");
  CHECK(finds(policy.substr(0, 8), policy) == "");
  CHECK(finds(deployment.substr(0, 8), deployment) == "");
  CHECK(finds("hid", "hidden") == "");
  CHECK(finds("listed", alloc) == "");
  CHECK(finds("al", R"("node_pools":[)") == "");
}

TEST_CASE("pages and searches of variables have only those that the token may list",
          "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  for (const std::string path : {"a/hidden-key", "b/key", "c/hidden-key", "d/key"})
    REQUIRE(await([&] { return agent.put("/v1/var/" + path, R"({"Items":{"k":"v"}})").status == 200; }));
  g.policy("some", R"(namespace "default" { variables { path "*/key" { capabilities = ["list"] } } })");
  agent.ask_with(g.token("some"));
  for (const auto& answer :
       {agent.get("/v1/vars?per_page=2"), agent.put("/v1/search", R"({"Context":"vars"})"),
        agent.put("/v1/search/fuzzy", R"({"Text":"key","Context":"vars"})")})
    CHECK_THAT(answer.body,
               Catch::Contains("b/key") && Catch::Contains("d/key") && !Catch::Contains("hidden"));
}

TEST_CASE("the identity of a node is shown by a command", "[integration][access]") {
  Guarded g;
  const auto node = ids_in(g.agent.get("/v1/nodes")).front();
  const auto shown = g.agent.cli({"node", "identity", "get", node.substr(0, 8)});
  CHECK(shown.out.starts_with("Claim Key "));
  CHECK(holds(shown.out, "  " + node + "\n"));
  CHECK(holds(g.agent.cli({"node", "identity", "renew", node}).out, "does not expire"));
  CHECK(g.agent.cli({"node", "identity", "renew", "absent"}).code == 1);
}

TEST_CASE("commands send NOMAD_HTTP_AUTH beside their token", "[integration][access]") {
  support::TestLoop t;
  net::http::Headers seen;
  std::jthread command;  // ends once the proxy has closed its connection
  net::http::Server proxy(t.loop,
                          [&](net::http::Request request, net::http::Responder) {
                            seen = std::move(request.headers);
                            t.stop();
                          },
                          {});
  const auto address = proxy.listen(support::kLoopback);
  REQUIRE(address.ok());
  command = std::jthread([url = "http://" + net::uv::to_string(*address)] {
    run(nomad({"job", "status"}), {"NOMAD_ADDR=" + url, "NOMAD_TOKEN=t", "NOMAD_HTTP_AUTH=ann:pass"});
  });
  t.run();
  CHECK(seen.find("Authorization") == "Basic YW5uOnBhc3M=");
  CHECK(seen.find("X-Nomad-Token") == "t");
}

namespace {

// The head and events of a stream, up to `last`.
std::string events_until(const Agent& agent, const std::string& token, const std::string& query,
                         const std::string& last) {
  Socket socket(agent.ports().http);
  socket.send("GET /v1/event/stream?" + query + " HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Nomad-Token: " + token +
              "\r\n\r\n");
  return socket.read_until(last);
}

}  // namespace

TEST_CASE("an event stream has only what its token may read", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  REQUIRE(agent.cli({"namespace", "apply", "apps"}).code == 0);
  g.policy("team", R"(namespace "apps" { policy = "read" })");
  const auto team = g.token("team");
  REQUIRE(agent.put("/v1/jobs", api_job("theirs", "exit 0")).status == 200);
  REQUIRE(agent.put("/v1/jobs?namespace=apps", api_job("ours", "exit 0")).status == 200);
  const std::string all = "namespace=*&topic=Job&topic=Evaluation&topic=Allocation";
  CHECK(holds(events_until(agent, kSecret, all, "ours"), "theirs"));
  CHECK_THAT(events_until(agent, team, all, "ours"), Catch::Contains("ours") && !Catch::Contains("theirs"));
  for (const auto* query :
       {"topic=Job", "namespace=apps", "namespace=apps&topic=Node", "namespace=apps&topic=ACLToken"})
    CHECK(events_until(agent, team, query, "\r\n").starts_with("HTTP/1.1 403"));
}

TEST_CASE("an event stream begins at any index that the log has", "[integration][access]") {
  Guarded g("server {\n  event_buffer_size = 3\n}\n");
  const auto write = [&](int number) {
    return g.agent.put("/v1/node/pools", R"({"Name":"pool-)" + std::to_string(number) + "\"}").index;
  };
  const auto from = [&](std::uint64_t index, const std::string& last) {
    return events_until(g.agent, kSecret, "topic=NodePool&index=" + std::to_string(index), last);
  };
  std::vector<std::uint64_t> written;
  while (written.size() < 10) written.push_back(write(static_cast<int>(written.size())));
  const auto old = from(written[1], "pool-9");
  CHECK_THAT(old, !Catch::Contains("Missed") && !Catch::Contains("pool-0"));
  for (std::size_t number = 1, at = 0; number < 10; ++number) {
    const auto key = R"("Key":"pool-)" + std::to_string(number);
    at = old.find(key, at);
    REQUIRE(at != old.npos);
    CHECK(old.rfind(key) == at);
  }
  CHECK_THAT(from(0, "pool-9"), !Catch::Contains("Missed") && !Catch::Contains("pool-1"));
}

TEST_CASE("without ACLs an event stream catches up from the log too", "[integration][access]") {
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = "server { event_buffer_size = 1 }\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  for (const std::string name : {"early", "late"})
    REQUIRE(agent.put("/v1/node/pools", R"({"Name":")" + name + "\"}").status == 200);
  CHECK_THAT(events_until(agent, "", "index=1", "\"late\""),
             Catch::Contains("NodeRegistration") && Catch::Contains("\"early\""));
}

TEST_CASE("an event stream says when writes from its index on are no longer kept", "[integration][access]") {
  Guarded g("server {\n  event_buffer_size = 3\n}\n");
  const auto restored = g.agent.put("/v1/operator/snapshot", g.agent.get("/v1/operator/snapshot").body);
  REQUIRE(restored.status == 200);
  REQUIRE(g.agent.put("/v1/node/pools", R"({"Name":"second"})").status == 200);
  CHECK_THAT(events_until(g.agent, kSecret, "index=" + std::to_string(restored.index), "second"),
             Catch::Contains("X-Nomad-Events-Missed: true") && Catch::Contains("second"));
}

TEST_CASE("tokens last as long as the configuration allows", "[integration][access]") {
  Guarded g;
  const auto lasting = [&](const std::string& ttl) {
    return g.agent.put("/v1/acl/token", R"({"Type":"management","ExpirationTTL":")" + ttl + "\"}").status;
  };
  CHECK(lasting("720h") == 400);
  g.agent.signal(SIGTERM);
  g.agent.wait();
  g.agent.configure("acl {\n  enabled = true\n  token_max_expiration_ttl = \"1000h\"\n}\n");
  g.agent.start();
  CHECK(await([&] { return lasting("720h") == 200; }));
}

TEST_CASE("a namespace refuses jobs with a driver that it bars", "[integration][access]") {
  Guarded g;
  auto& agent = g.agent;
  const auto register_with = [&](const std::string& capabilities) {
    REQUIRE(
        agent.put("/v1/namespace/apps", R"({"Name":"apps","Capabilities":)" + capabilities + "}").status ==
        200);
    return agent.put("/v1/jobs?namespace=apps", api_job("barred", "exit 0"));
  };
  for (const auto* barring :
       {R"({"DisabledTaskDrivers":["raw_exec"]})", R"({"EnabledTaskDrivers":["docker"]})"}) {
    CHECK_THAT(register_with(barring).body, Catch::Contains("raw_exec") && Catch::Contains("not allowed"));
    CHECK(agent.get("/v1/job/barred?namespace=apps").status == 404);
  }
  CHECK(register_with(R"({"EnabledTaskDrivers":["raw_exec"]})").status == 200);
}

TEST_CASE("servers are joined without a token until they have a cluster", "[integration][acl]") {
  const Directory first_data, second_data;
  const auto config = [](const char* name) {
    return alone(name, "bootstrap_expect = 2\n") + "acl { enabled = true }\n";
  };
  Agent first({.arguments = {}, .config = config("first"), .data_dir = first_data.path(), .ports = {}});
  Agent second({.arguments = {}, .config = config("second"), .data_dir = second_data.path(), .ports = {}});
  for (auto* server : {&first, &second}) {
    server->start();
    REQUIRE(server->says("member joined"));
  }
  const auto join = [&] { return first.put("/v1/agent/join?address=" + serf_of(second.ports()), ""); };
  REQUIRE(await([&] { return holds(join().body, "\"num_joined\":1"); }));
  REQUIRE(await([&] { return first.cli({"acl", "bootstrap"}).code == 0; }));
  CHECK(join().status == 403);
}

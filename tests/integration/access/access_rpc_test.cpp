// SPDX-License-Identifier: MPL-2.0
// What the RPC port of a server with ACLs answers, and that a client gets along with it.
#include <catch2/catch.hpp>

#include <csignal>
#include <set>

#include "core/server/queries/query_wire.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"
#include "net/rpc/client_pool.h"
#include "tests/integration/harness/jobs.h"
#include "tests/support/all_kinds.h"
#include "tests/support/builders.h"
#include "tests/support/test_loop.h"

using namespace integration;
namespace cs = core::server;

namespace {

constexpr const char* kManager = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
constexpr const char* kAcl = "acl {\n  enabled = true\n}\n";

// A dev agent with ACLs, on whose node a job runs.
struct GuardedServer {
  GuardedServer() {
    agent.start();
    const auto body = std::string(R"({"BootstrapSecret":")") + kManager + "\"}";
    REQUIRE(await([&] { return agent.put("/v1/acl/bootstrap", body).status == 200; }));
    agent.ask_with(kManager);
    REQUIRE(await([&] { return ready(agent); }));
    REQUIRE(agent.put("/v1/jobs", api_job("private", "echo hello; sleep 600")).status == 200);
    REQUIRE(await([&] { return client_status(agent, "private") == "running"; }));
    alloc = newest_alloc(agent, "private");
    node = agent.sql("select id from node").substr(0, 36);
  }
  Directory data;
  Agent agent{{.arguments = {"-dev", "-node=first"}, .config = kAcl, .data_dir = data.path(), .ports = {}}};
  std::string alloc, node;
};

class RpcCaller {
 public:
  explicit RpcCaller(const Agent& agent)
      : server_{"127.0.0.1", static_cast<std::uint16_t>(agent.ports().rpc)},
        pool_(t_.loop, {.hello = {net::rpc::Role::client, "global", "caller", "1"}}, core::Rng(1)) {}

  // The answer, or the text of the error.
  std::string send(std::uint16_t method, const std::string& body) {
    std::optional<std::string> answer;
    pool_.request({server_}, method, body, {}, [&](const core::Result<core::Bytes>& result) {
      answer = result.ok() ? *result : result.error().detail;
      t_.stop();
    });
    if (!answer) t_.run();
    return *answer;
  }
  std::string ask(const cs::WireQuery& query) {
    const auto text = send(cs::Query::kMethod, core::to_json(query));
    const auto reply = core::from_json<cs::QueryReply>(text);
    return reply.ok() ? reply->json : text;
  }

 private:
  support::TestLoop t_;
  net::uv::Address server_;
  net::rpc::ClientPool pool_;
};

std::string client_of(const Agent& server) {
  return "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"127.0.0.1:" +
         std::to_string(server.ports().rpc) + "\"]\n}\n";
}

}  // namespace

TEST_CASE("with ACLs each RPC request is refused to all but its callers", "[integration][access][rpc]") {
  GuardedServer server;
  RpcCaller caller(server.agent);
  const auto guessed = R"({"Ask":"node","NodeID":")" + server.node + R"(","SecretID":"guess"})";
  std::set<std::string_view> open;
  for (const auto& request : cs::rpc_requests()) {
    CAPTURE(request.name);
    if (request.caller == cs::Caller::anyone)
      open.insert(request.name);
    else
      CHECK(caller.send(request.method, guessed) ==
            (request.caller == cs::Caller::none ? "Permission denied" : "node secret ID does not match"));
  }
  CHECK(open == std::set<std::string_view>{cs::AskStatus::kName, cs::RegisterNode::kName});

  const auto own = test::NodeBuilder(1).build();
  REQUIRE(caller.send(cs::RegisterNode::kMethod, core::to_json(cs::RegisterNode{own})).starts_with("{"));
  const auto of_node = [&](cs::QueryRequest request) {
    return cs::to_wire({.request = std::move(request), .sender = {own.id, own.secret_id}});
  };
  std::set<std::string_view> for_nodes, for_strangers;
  for (const auto& request : test::all_queries()) {
    const auto name = cs::Query{request}.info().name;
    auto query = of_node(request);
    if (caller.ask(query) != "Permission denied") for_nodes.insert(name);
    query.node = {};
    if (caller.ask(query) != "Permission denied") for_strangers.insert(name);
  }
  CHECK(for_strangers == std::set<std::string_view>{"identity"});
  CHECK(for_nodes ==
        std::set<std::string_view>{"alloc", "identity", "node", "public-keys", "service", "services"});

  CHECK(
      caller.ask(of_node(cs::GetAlloc{server.alloc})) ==
      R"({"ID":")" + server.alloc + R"(","Namespace":"default","NodeID":")" + server.node +
          R"(","TaskGroup":"g","Job":{"TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"raw_exec"}]}]}})");
  CHECK_THAT(caller.ask(of_node(cs::GetNode{server.node})),
             Catch::Contains("HTTPAddr") && !Catch::Contains("Attributes"));
  CHECK_THAT(caller.ask(of_node(cs::GetNode{own.id.text})), Catch::Contains("DrainStrategy"));
  auto of_others = of_node(cs::GetVariable{"nomad/jobs/private"});
  of_others.task = {"default", "private", "g", "t"};
  CHECK(caller.ask(of_others) == "no such task is known to run on the node");
  auto list = of_node(cs::ListAllocs{});
  list.per_page = 2;
  CHECK(caller.ask(list) == R"([{"ID":")" + server.alloc + "\"}]");
  list.filter = R"(Namespace == "default" and JobID == "private")";
  CHECK(caller.ask(list) == "Permission denied");
}

TEST_CASE("with ACLs a client finds the files on other nodes, and shows no jobs without a token",
          "[integration][access][rpc]") {
  GuardedServer server;
  Directory data, other_data;
  Agent client(
      {.arguments = {}, .config = kAcl + client_of(server.agent), .data_dir = data.path(), .ports = {}});
  Agent unaware(
      {.arguments = {}, .config = client_of(server.agent), .data_dir = other_data.path(), .ports = {}});
  client.start();
  unaware.start();
  REQUIRE(await([&] { return ready(server.agent, 3); }));
  client.ask_with(kManager);
  const auto logs = "/v1/client/fs/logs/" + server.alloc.substr(0, 8) + "?task=t&type=stdout&plain=true";
  CHECK(await([&] { return client.get(logs).body == "hello\n"; }));
  CHECK_THAT(client.get("/v1/client/identity?node_id=first").body, Catch::Contains(server.node));
  CHECK(client.get("/.well-known/jwks.json").status == 200);
  CHECK(await([&] { return unaware.get("/v1/jobs").status == 403; }));
  CHECK(unaware.get("/v1/job/private").status == 403);
}

TEST_CASE("agents enforce the ACLs of their cluster until a manager turns them off",
          "[integration][access]") {
  Directory server_data, client_data;
  const std::string alone = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n";
  Agent server({.arguments = {}, .config = kAcl + alone, .data_dir = server_data.path(), .ports = {}});
  server.start();
  const auto body = std::string(R"({"BootstrapSecret":")") + kManager + "\"}";
  REQUIRE(await([&] { return server.put("/v1/acl/bootstrap", body).status == 200; }));
  REQUIRE(server.says("ACLs are enforced by all agents"));
  Agent client({.arguments = {}, .config = client_of(server), .data_dir = client_data.path(), .ports = {}});
  client.start();
  REQUIRE(client.says("the cluster enforces ACLs"));
  CHECK(client.put("/v1/client/metadata", R"({"Meta":{"a":"b"}})").status == 403);
  client.ask_with(kManager);
  CHECK(client.get("/v1/agent/self").status == 200);
  CHECK(client.get("/v1/jobs").status == 200);
  CHECK(client.remove("/v1/acl/enforcement").status == 409);

  // The client remembers it while no server can be asked.
  client.ask_with("");
  for (auto* agent : {&server, &client}) agent->signal(SIGTERM), agent->wait();
  client.start();
  REQUIRE(await([&] { return client.get("/v1/agent/health").status != 0; }));
  CHECK(client.get("/v1/agent/self").status >= 400);

  server.configure(alone);
  server.start();
  REQUIRE(server.says("although its configuration lacks acl.enabled"));
  CHECK(server.get("/v1/jobs").status == 403);
  CHECK(RpcCaller(server).send(cs::CollectGarbage::kMethod, "{}") == "Permission denied");
  CHECK(server.remove("/v1/acl/enforcement").status == 403);
  server.ask_with(kManager);
  REQUIRE(server.remove("/v1/acl/enforcement").status == 200);
  server.ask_with("");
  CHECK(server.get("/v1/jobs").status == 200);
  CHECK(await([&] { return client.get("/v1/agent/self").status == 200; }));
}

TEST_CASE("without ACLs a client passes on the requests that RPC does not offer", "[integration][rpc]") {
  Directory data, client_data;
  Agent server({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  server.start();
  Agent client({.arguments = {}, .config = client_of(server), .data_dir = client_data.path(), .ports = {}});
  client.start();
  REQUIRE(await([&] { return ready(client, 2); }));
  REQUIRE(client.put("/v1/jobs", api_job("once", "exit 0")).status == 200);
  CHECK_THAT(client.put("/v1/search", R"({"Prefix":"def"})").body,
             Catch::Contains(R"("namespaces":["default"])"));
  CHECK(client.get("/v1/operator/scheduler/configuration").status == 200);
  CHECK(client.put("/v1/job/once/stable", R"({"JobID":"once","JobVersion":0,"Stable":true})").status == 200);
  CHECK_THAT(client.put("/v1/job/once/periodic/force", "").body, Catch::Contains("non-periodic"));
}

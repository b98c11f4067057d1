// SPDX-License-Identifier: MPL-2.0
// What a token may, of every route.
#include <catch2/catch.hpp>

#include <set>

#include "agent/http/streaming/event_hub.h"
#include "core/acl/policy.h"
#include "core/filter/filter.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;
using agent::http::Right;
using agent::http::Route;

namespace {

core::acl::IdentityPtr person(const std::string& name, const std::string& policy) {
  auto out = std::make_shared<core::acl::Identity>();
  out->accessor = out->name = name;
  out->policies = {name};
  if (policy == "manages")
    out->rights = core::acl::Rights::management();
  else if (!policy.empty())
    out->rights.add(core::acl::parse_policy(policy).value());
  return out;
}

struct GuardedApi : HttpRig {
  GuardedApi() {
    api.acl = true;
    gateway.people[""] = person("", "");
    gateway.people["boss"] = person("boss", "manages");
    gateway.people["reader"] = person("reader", R"(namespace "default" { policy = "read" })");
    gateway.people["team"] = person("team", R"(namespace "apps" { policy = "write" })");
    gateway.people["ops"] =
        person("ops", R"(node { policy = "write" } operator { policy = "read" } agent { policy = "read" })");
  }
  net::http::Response ask(const std::string& token, Method method, const std::string& target,
                          const std::string& body = "") {
    net::http::Outgoing request{.method = method, .target = target, .body = body};
    if (!token.empty()) request.headers.set("Authorization", "Bearer " + token);
    auto response = http.try_call(std::move(request));
    REQUIRE(response.ok());
    return std::move(response).value();
  }
  int status(const std::string& token, Method method, const std::string& target,
             const std::string& body = "") {
    return ask(token, method, target, body).status;
  }
};

std::string any_path(const Route& route) {
  std::string path(route.path);
  if (const auto colon = path.find(':'); colon != std::string::npos)
    path.replace(colon, std::min(path.find('/', colon), path.size()) - colon, "a1");
  return path;
}

}  // namespace

TEST_CASE("who shows no token is refused by every route that takes a right", "[http][acl]") {
  GuardedApi api;
  // Lists of what the asker may see, which is nothing.
  const std::set<std::string_view> open_lists{"/v1/namespaces", "/v1/acl/policies", "/v1/acl/roles",
                                              "/v1/node/pools", "/v1/vars",         "/v1/acl/token/self",
                                              "/v1/search",     "/v1/search/fuzzy"};
  for (const auto& route : agent::http::all_routes()) {
    if (route.right == Right::none || open_lists.contains(route.path)) continue;
    for (const auto method : {Method::get, Method::put, Method::delete_}) {
      if ((route.methods & net::http::bit(method)) == 0) continue;
      const bool of_jobs = route.path.find("/job") != std::string_view::npos;
      const auto answer = api.ask(
          "", method, any_path(route),
          of_jobs
              ? R"({"Job":{"ID":"a1","Name":"a1","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"exec"}]}]}})"
              : R"({"Name":"a1"})");
      CAPTURE(route.path, net::http::to_string(method), answer.body.text());
      CHECK(answer.status == 403);
      CHECK(answer.body.text().starts_with("Permission denied: no token was sent, and the request needs "));
    }
  }
  CHECK(api.gateway.commands.empty());
}

TEST_CASE("a refusal names the right that the token lacks", "[http][acl]") {
  GuardedApi api;
  const auto needs = [&](const std::string& token, Method method, const std::string& target) {
    constexpr std::string_view kStart = "Permission denied: the request needs ";
    const auto answer = api.ask(token, method, target);
    CHECK(answer.status == 403);
    REQUIRE(answer.body.text().starts_with(kStart));
    return std::string(answer.body.text().substr(kStart.size()));
  };
  CHECK(needs("reader", Method::get, "/v1/jobs?namespace=apps") ==
        R"(the capability list-jobs in namespace "apps")");
  CHECK(needs("ops", Method::get, "/v1/jobs?namespace=*") ==
        "the capability list-jobs in at least one namespace");
  CHECK(needs("reader", Method::delete_, "/v1/job/web") ==
        R"(the capability submit-job, deregister-job or purge-job in namespace "default")");
  CHECK(needs("reader", Method::get, "/v1/nodes") == "the right node:read");
  CHECK(needs("reader", Method::get, "/v1/node/pool/gpu") ==
        R"(the right node-pool:read in node pool "gpu")");
  CHECK(needs("reader", Method::get, "/v1/acl/tokens") == "a management token");
  CHECK(needs("ops", Method::get, "/v1/var/db") ==
        R"(the right variables:read in namespace "default" for the path "db")");
  CHECK(needs("reader", Method::get, "/v1/event/stream?topic=Node") ==
        R"(the right node:read for the topic "Node")");
}

TEST_CASE("a refusal does not reveal the namespace of an object", "[http][acl]") {
  GuardedApi api;
  api.gateway.answers[test::kKind<cs::GetDeployment>] = R"({"Namespace":"bank"})";
  const auto answer = api.ask("reader", Method::get, "/v1/deployment/a1b2c3d4-0000-0000-0000-000000000000");
  CHECK(answer.status == 403);
  CHECK(answer.body.text() ==
        "Permission denied: the request needs the capability read-job in the deployment's namespace");
}

TEST_CASE("an unknown token is refused on all routes that need a right", "[http][acl]") {
  GuardedApi api;
  CHECK(api.status("stranger", Method::get, "/v1/jobs") == 403);
  CHECK(api.status("stranger", Method::get, "/v1/status/leader") == 200);
}

TEST_CASE("in a namespace counts what is allowed there", "[http][acl]") {
  GuardedApi api;
  api.gateway.answers[test::kKind<cs::ListJobs>] = "[]";
  api.gateway.answers[test::kKind<cs::GetJob>] = R"({"ID":"web","Namespace":"default"})";
  CHECK(api.status("reader", Method::get, "/v1/jobs") == 200);
  CHECK(api.status("reader", Method::get, "/v1/jobs?namespace=apps") == 403);
  CHECK(api.status("reader", Method::get, "/v1/job/web") == 200);
  CHECK(api.status("reader", Method::delete_, "/v1/job/web") == 403);
  CHECK(api.status("team", Method::get, "/v1/job/web") == 403);
  CHECK(api.status("team", Method::delete_, "/v1/job/web?namespace=apps") == 200);
  CHECK(api.status("boss", Method::delete_, "/v1/job/web") == 200);
}

TEST_CASE("a job goes where its body says, whatever the address does", "[http][acl]") {
  GuardedApi api;
  const auto job = [](const std::string& ns) {
    return R"({"Job":{"ID":"web","Name":"web","Namespace":")" + ns +
           R"(","Datacenters":["dc1"],"TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Driver":"exec","Config":{"command":"/bin/true"}}]}]}})";
  };
  CHECK(api.status("team", Method::put, "/v1/jobs?namespace=apps", job("other")) == 403);
  CHECK(api.gateway.commands.empty());
  CHECK(api.status("team", Method::put, "/v1/jobs?namespace=apps", job("apps")) == 200);
  CHECK(api.gateway.commands.size() == 1);
}

TEST_CASE("an allocation is in the namespace of its job, whatever the address says", "[http][acl]") {
  GuardedApi api;
  api.gateway.answers[test::kKind<cs::GetAlloc>] =
      R"({"ID":"a1b2c3d4-0000-0000-0000-000000000000","Namespace":"apps"})";
  const std::string alloc = "/v1/allocation/a1b2c3d4-0000-0000-0000-000000000000";
  CHECK(api.status("reader", Method::get, alloc + "?namespace=default") == 403);
  CHECK(api.status("team", Method::get, alloc) == 200);
  CHECK(api.status("team", Method::put, alloc + "/stop") == 200);
}

TEST_CASE("lists show what the asker may see", "[http][acl]") {
  GuardedApi api;
  api.gateway.answers[test::kKind<cs::ListJobs>] = "[]";
  CHECK(api.status("reader", Method::get, "/v1/jobs?namespace=*") == 200);
  REQUIRE_FALSE(api.gateway.queries.empty());
  CHECK_FALSE(api.gateway.queries.back().filter.empty());
  CHECK(api.status("boss", Method::get, "/v1/jobs?namespace=*") == 200);
  CHECK(api.gateway.queries.back().filter.empty());
}

TEST_CASE("nodes, servers and agents have rights of their own", "[http][acl]") {
  GuardedApi api;
  api.gateway.answers[test::kKind<cs::ListNodes>] = "[]";
  CHECK(api.status("reader", Method::get, "/v1/nodes") == 403);
  CHECK(api.status("ops", Method::get, "/v1/nodes") == 200);
  CHECK(api.status("ops", Method::put, "/v1/system/gc") == 403);
  CHECK(api.status("ops", Method::get, "/v1/jobs") == 403);
  CHECK(api.status("boss", Method::put, "/v1/system/gc") == 200);
  CHECK(api.status("ops", Method::put, "/v1/acl/token", R"({"Type":"management"})") == 403);
}

TEST_CASE("without ACLs there are none of their routes, and no token is looked at", "[http][acl]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::ListJobs>] = "[]";
  CHECK(rig.get("/v1/acl/tokens").status == 400);
  CHECK(rig.get("/v1/jobs").status == 200);
}

TEST_CASE("host volumes have rights of their own, of which the larger include the smaller", "[http][acl]") {
  GuardedApi api;
  api.gateway.people["maker"] =
      person("maker", R"(namespace "apps" { capabilities = ["host-volume-create"] })");
  api.gateway.people["keeper"] =
      person("keeper", R"(namespace "apps" { capabilities = ["host-volume-write"] })");
  api.gateway.answers[test::kKind<cs::ListHostVolumes>] =
      api.gateway.answers[test::kKind<cs::ListCsiVolumes>] = "[]";
  api.gateway.answers[test::kKind<cs::GetHostVolume>] = R"({"ID":"v","State":"ready"})";
  const std::string volume = R"({"Volume":{"Name":"data","PluginID":"mkdir","Namespace":"apps"}})";
  const std::string here = "?namespace=apps";
  CHECK(api.status("maker", Method::get, "/v1/volumes?type=host&namespace=apps") == 200);
  CHECK(api.status("maker", Method::get, "/v1/volumes?type=csi&namespace=apps") == 403);
  CHECK(api.status("reader", Method::get, "/v1/volumes?type=host&namespace=apps") == 403);
  CHECK(api.status("maker", Method::put, "/v1/volume/host/create" + here, volume) == 200);
  CHECK(api.status("reader", Method::put, "/v1/volume/host/create", volume) == 403);
  CHECK(api.status("maker", Method::put, "/v1/volume/host/register" + here, volume) == 403);
  CHECK(api.status("keeper", Method::put, "/v1/volume/host/register" + here, volume) == 200);
  CHECK(api.status("maker", Method::delete_, "/v1/volume/host/v" + here) == 403);
  CHECK(api.status("maker", Method::delete_, "/v1/volumes/claim/c" + here) == 403);
  CHECK(api.status("keeper", Method::delete_, "/v1/volumes/claim/c" + here) == 200);
}

TEST_CASE("what shows or replaces the whole state, or changes who votes, needs a management token",
          "[http][acl]") {
  GuardedApi api;
  api.api.self.raft_json = [] { return std::string("{}"); };
  api.gateway.people["all"] = person("all", R"(namespace "*" { policy = "write" } node { policy = "write" }
                                               operator { policy = "write" } agent { policy = "write" })");
  const std::pair<Method, const char*> requests[] = {
      {Method::put, "/v1/operator/snapshot"},
      {Method::get, "/v1/operator/log"},
      {Method::put, "/v1/operator/sql"},
      {Method::get, "/v1/operator/raft/configuration"},
      {Method::delete_, "/v1/operator/raft/peer?id=b"},
      {Method::put, "/v1/operator/raft/transfer-leadership?id=b"},
      {Method::put, "/v1/system/gc"},
      {Method::put, "/v1/system/reconcile/summaries"}};
  for (const auto& [method, target] : requests) {
    CAPTURE(target);
    CHECK(api.status("all", method, target) == 403);
    CHECK(api.status("boss", method, target) != 403);
  }
}

TEST_CASE("a fine capability allows its own action and no other", "[http][acl]") {
  GuardedApi api;
  const std::string id = "a1b2c3d4-0000-0000-0000-000000000000";
  api.gateway.answers[test::kKind<cs::GetDeployment>] = R"({"Namespace":"default"})";
  const std::map<std::string, std::pair<Method, std::string>> actions{
      {"fail-deployment", {Method::put, "/v1/deployment/fail/" + id}},
      {"pause-deployment", {Method::put, "/v1/deployment/pause/" + id}},
      {"promote-deployment", {Method::put, "/v1/deployment/promote/" + id}},
      {"unblock-deployment", {Method::put, "/v1/deployment/unblock/" + id}},
      {"set-alloc-health-deployment", {Method::put, "/v1/deployment/allocation-health/" + id}},
      {"dispatch-job", {Method::put, "/v1/job/web/periodic/force"}},
      {"purge-job", {Method::delete_, "/v1/job/web?purge=true"}}};
  const auto holder = [](const std::string& capability) {
    return person("one", R"(namespace "default" { capabilities = [")" + capability + "\"] }");
  };
  for (const auto& held : actions) {
    api.gateway.people["one"] = holder(held.first);
    for (const auto& action : actions) {
      CAPTURE(held.first, action.first);
      CHECK((api.status("one", action.second.first, action.second.second) != 403) ==
            (held.first == action.first));
    }
  }
  api.gateway.people["one"] = holder("deregister-job");
  CHECK(api.status("one", Method::delete_, "/v1/job/web") == 200);
  CHECK(api.status("one", Method::delete_, "/v1/job/web?purge=true") == 403);
}

TEST_CASE("an event stream ends when its token expires", "[http][acl]") {
  GuardedApi api;
  auto& loop = api.http.t.loop;
  cs::EventRing ring(10);
  agent::http::EventHub hub(loop, ring);
  api.api.events = &hub;
  const auto begun = loop.now();
  auto brief = std::make_shared<core::acl::Identity>(*api.gateway.people["reader"]);
  brief->expires.at = loop.wall() + std::chrono::milliseconds(300);
  api.gateway.people["brief"] = brief;
  CHECK(api.status("brief", Method::get, "/v1/event/stream?topic=Job") == 200);
  CHECK(loop.now() - begun >= std::chrono::milliseconds(200));
  CHECK(hub.listeners() == 0);
}

TEST_CASE("the filter of a list of variables selects those that the token may list", "[http][acl]") {
  using core::acl::VariableAct;
  auto who = std::make_shared<core::acl::Identity>();
  if (GENERATE(false, true)) who->rights = core::acl::Rights::of_task({"shop", "web", "g", "t"});
  who->rights.add(core::acl::parse_policy(R"(
    namespace "shop" {
      variables {
        path "*" { capabilities = ["read"] }
        path "private/open" { capabilities = ["list"] }
        path "nomad/jobs/*" { capabilities = ["write"] }
        path "nomad/jobs/web/g" { capabilities = ["deny"] }
        path "a.*" { capabilities = ["deny"] }
      }
    }
    namespace "*" { variables { path "private/*" { capabilities = ["deny"] } } }
    namespace "b*" { variables { path "*y" { capabilities = ["list"] } } }
    namespace "*k" { variables { path "k*" { capabilities = ["deny"] } } }
  )")
                      .value());
  const auto filter =
      core::filter::Filter::parse(agent::http::listable_variables_filter({.token = "t", .identity = who}))
          .value();
  std::size_t listed = 0;
  for (const std::string ns : {"shop", "bank", "other"})
    for (const std::string path :
         {"app", "a.b", "key", "keys", "private/key", "private/open", "nomad/jobs", "nomad/jobs/web",
          "nomad/jobs/web/g", "nomad/jobs/db", "nomad/auth-methods/my"}) {
      CAPTURE(ns, path);
      const bool selected = filter.matches(core::model::VariableMeta{.ns = ns, .path = path}).value();
      CHECK(selected == who->rights.variable(ns, path, VariableAct::list));
      listed += selected;
    }
  CHECK(listed >= 6);
}

TEST_CASE("nothing is learnt from filters or shortened ids that the token may not read", "[http][acl]") {
  GuardedApi api;
  api.gateway.people["lister"] = person("lister", R"(namespace "default" { capabilities = ["list-jobs"] })");
  api.gateway.people["agent"] = person("agent", R"(agent { policy = "read" })");
  api.gateway.answers[test::kKind<cs::ListJobs>] = api.gateway.answers[test::kKind<cs::ListRecords>] = "[]";
  api.gateway.answers[test::kKind<cs::ListAllocs>] = api.gateway.answers[test::kKind<cs::ListNodes>] =
      R"([{"ID":"b1"},{"ID":"b2"}])";
  const std::string by_env = "/v1/jobs?filter=Stop==false+or+TaskGroups.0.Tasks.0.Env.KEY==a";
  CHECK(api.status("lister", Method::get, "/v1/jobs?filter=Stop==false") == 200);
  CHECK(api.status("lister", Method::get, by_env) == 403);
  CHECK(api.status("reader", Method::get, by_env) == 200);
  CHECK(api.status("", Method::get, "/v1/acl/auth-methods?filter=Name==a") == 200);
  CHECK(api.status("", Method::get, "/v1/acl/auth-methods?filter=Config.OIDCClientID==a") == 403);
  CHECK(api.status("boss", Method::get, "/v1/acl/auth-methods?filter=Config.OIDCClientID==a") == 200);
  CHECK_THAT(std::string(api.ask("", Method::get, "/v1/client/allocation/b/snapshot").body.text()),
             !Catch::Contains("b1"));
  CHECK_THAT(std::string(api.ask("agent", Method::get, "/v1/agent/host?node_id=b").body.text()),
             !Catch::Contains("b1"));
}

TEST_CASE("reverting needs the rights to volumes that submitting needs", "[http][acl]") {
  GuardedApi api;
  const std::string write = R"(namespace "default" { policy = "write" } )";
  api.gateway.people["plain"] = person("plain", write);
  api.gateway.people["reads"] = person("reads", write + R"(host_volume "keys" { policy = "read" })");
  api.gateway.people["all"] =
      person("all", write + R"(host_volume "keys" { policy = "write" } plugin { policy = "read" })");
  const auto [type, mode, enough] = GENERATE(table<std::string, std::string, std::string>(
      {{"host", "private", "reads"}, {"host", "bidirectional", "all"}, {"csi", "private", "all"}}));
  const auto job =
      R"({"ID":"web","ParentID":"other","Version":0,"JobModifyIndex":1,"TaskGroups":[{"Name":"g","Volumes":{"v":{"Type":")" +
      type +
      R"(","Source":"keys","ReadOnly":true}},"Tasks":[{"Name":"t","Driver":"docker","Config":{"image":"x"},"VolumeMounts":[{"Volume":"v","Destination":"/v","PropagationMode":")" +
      mode + R"("}]}]}]})";
  api.gateway.answers[test::kKind<cs::ListJobVersions>] =
      R"([{"ID":"web","Version":1,"JobModifyIndex":2},)" + job + "]";
  for (const std::string token : {"plain", "reads", "all"}) {
    CAPTURE(type, mode, token);
    const int expected = token == enough || token == "all" ? 200 : 403;
    CHECK(api.status(token, Method::put, "/v1/job/web/revert", R"({"JobVersion":0})") == expected);
    CHECK(api.status(token, Method::put, "/v1/jobs", R"({"Job":)" + job + "}") == expected);
  }
  CHECK(api.gateway.commands.back().as<cs::RegisterJob>().job.parent_id.empty());
}

TEST_CASE("a simulation shows and takes only what the token may read", "[http][acl]") {
  GuardedApi api;
  api.gateway.people["both"] =
      person("both", R"(operator { policy = "read" } namespace "shop" { policy = "read" })");
  api.gateway.answers[test::kKind<cs::Simulate>] =
      R"({"Allocs":[{"Job":{"Namespace":"shop"},"Name":"seen"},{"Job":{"Namespace":"bank"},"Name":"secret"}],
                                             "Unplaced":[{"Job":{"Namespace":"bank"},"TaskGroup":"secret"}]})";
  const auto simulate = [&](const std::string& body) {
    return std::string(api.ask("both", Method::put, "/v1/operator/simulate", body).body.text());
  };
  CHECK_THAT(simulate(R"({"StopJobs":[{"Namespace":"shop"}]})"),
             Catch::Contains("seen") && !Catch::Contains("secret") && Catch::Contains(R"("Omitted":2)"));
  CHECK(simulate(R"({"StopJobs":[{"Namespace":"bank"}]})") ==
        R"(Permission denied: the request needs the capability read-job in namespace "bank")");
  CHECK(simulate(R"({"DrainNodes":["a"]})") == "Permission denied: the request needs the right node:read");
  CHECK(simulate(R"({"Jobs":[{"ID":"a","Namespace":"shop"}]})") ==
        R"(Permission denied: the request needs the capability submit-job or plan-job in namespace "shop")");
}

TEST_CASE("pages of other origins read the files of tasks only with a token or a whole id", "[http][acl]") {
  GuardedApi api;
  api.gateway.people[""] = person("", R"(namespace "default" { policy = "write" })");
  const std::string files = "/v1/client/fs/ls/a1";
  const auto origin = [&](const std::string& token, Method method) {
    const auto answer = api.ask(token, method, files);
    return std::string(answer.headers.find("Access-Control-Allow-Origin").value_or("none"));
  };
  CHECK(origin("boss", Method::get) == "*");
  CHECK(origin("", Method::get) == "none");
  CHECK(origin("", Method::options) == "*");
  const auto preflight = api.ask("", Method::options, files);
  CHECK(preflight.headers.find("Access-Control-Allow-Headers") == "X-Nomad-Token, Authorization");
  api.api.acl = false;
  CHECK(origin("boss", Method::get) == "none");
  const auto whole = api.ask("", Method::get, "/v1/client/fs/ls/6dbc18c1-188b-4c0c-b97f-6615f61eb65d");
  CHECK(whole.headers.find("Access-Control-Allow-Origin") == "*");
  CHECK(api.ask("", Method::get, "/v1/client/stats").headers.find("Access-Control-Allow-Origin") == "*");
  api.api.extra_headers.set("Access-Control-Allow-Origin", "https://tools.example.com");
  CHECK(origin("", Method::get) == "https://tools.example.com");
}

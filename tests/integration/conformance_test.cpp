// SPDX-License-Identifier: MPL-2.0
// Programs written for Nomad's HTTP API read the members that api_shapes.txt lists. This test fails when one
// disappears or changes its type.
#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <set>

#include "tests/integration/jobs.h"
#include "tests/integration/shapes.h"

using namespace integration;

namespace {

constexpr const char* kSecret = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
constexpr const char* kTasks =
    R"("Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/sleep","args":["1000"]},)"
    R"("Env":{"A":"b"},"Resources":{"CPU":20,"MemoryMB":)";

// A service with a port, a check-less entry in the catalogue, and limits for scaling.
std::string web(int count) {
  return R"({"Job":{"ID":"web","Datacenters":["dc1"],"Meta":{"owner":"ann"},"TaskGroups":[{"Name":"g","Count":)" +
         std::to_string(count) +
         R"(,"Update":{"MaxParallel":1,"MinHealthyTime":1000000},"Networks":[{"DynamicPorts":[{"Label":"http"}]}],)"
         R"("Scaling":{"Enabled":true,"Min":1,"Max":5,"Policy":{"cooldown":"1m"}},)"
         R"("Services":[{"Name":"site","Provider":"nomad","PortLabel":"http","Tags":["a"]}],)" +
         kTasks + R"(10}}]}]}})";
}
std::string too_large() {
  return std::string(R"({"Job":{"ID":"huge","Datacenters":["dc1"],"TaskGroups":[{"Name":"g",)") + kTasks +
         R"(99000000}}]}]}})";
}

class Cluster {
 public:
  Cluster() {
    agent_.start();
    REQUIRE(await([&] { return agent_.get("/v1/status/leader").body.size() > 4; }));
    put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kSecret + "\"}");
    agent_.ask_with(kSecret);
    REQUIRE(ready(agent_));
    fill();
  }
  const Agent& agent() const { return agent_; }

  // The request with the ids of objects that are there.
  std::string named(std::string request) const {
    for (const auto& [name, id] : ids_)
      if (const auto at = request.find(name); at != std::string::npos) request.replace(at, name.size(), id);
    return request;
  }

 private:
  void put(const std::string& path, const std::string& body) {
    const auto answer = agent_.put(path, body);
    INFO(path << ": " << answer.body);
    REQUIRE(answer.status == 200);
  }
  // The member of the first object in the list for which `part` is in its text.
  std::string id_in(const std::string& list, const std::string& part = "") const {
    const auto answer = agent_.get(list).body;
    const auto document = core::json::parse(answer);
    REQUIRE(document.ok());
    for (std::size_t i = 0; i < document->root().size(); ++i) {
      const auto one = document->root().element(i);
      if (one.text().find(part) != std::string::npos) return std::string(one.find("ID").value.string());
    }
    return "";
  }

  void fill() {
    put("/v1/acl/policy/reader",
        R"({"Name":"reader","Description":"d","Rules":"namespace \"default\" { policy = \"read\" }\n)"
        R"(node { policy = \"read\" }"})");
    put("/v1/acl/role", R"({"Name":"r","Policies":[{"Name":"reader"}]})");
    put("/v1/acl/token", R"({"Name":"t","Type":"client","Policies":["reader"]})");
    put("/v1/var/a/b", R"({"Items":{"k":"v"}})");
    put("/v1/jobs", web(1));
    put("/v1/jobs", too_large());
    const auto done = [&] {
      return agent_.get("/v1/job/web/deployment").body.find("\"Status\":\"successful\"") != std::string::npos;
    };
    REQUIRE(await(done));
    put("/v1/job/web/scale", R"({"Count":2,"Target":{"Group":"g"},"Message":"more","Meta":{"a":1}})");
    REQUIRE(await([&] { return agent_.get("/v1/service/site").body.find("},{") != std::string::npos; }));
    REQUIRE(await(done));
    REQUIRE(await([&] { return agent_.get("/v1/metrics").body.find("\"Gauges\":[{") != std::string::npos; }));
    ids_ = {{"ALLOC", id_in("/v1/job/web/allocations", "\"running\"")},
            {"NODE", id_in("/v1/nodes")},
            {"EVAL", id_in("/v1/job/huge/evaluations", "FailedTGAllocs")},
            {"DEPLOYMENT", id_in("/v1/deployments")},
            {"POLICY", id_in("/v1/scaling/policies")},
            {"PLAN", "{\"Diff\":true," + web(3).substr(1)}};
  }

  Directory data_;
  Agent agent_{{.arguments = {"-dev"},
                .config = "acl {\n  enabled = true\n}\n",
                .data_dir = data_.path(),
                .ports = {}}};
  std::map<std::string, std::string> ids_;
};

HttpAnswer ask(const Agent& agent, const std::string& request) {
  const auto path = request.find(' ') + 1;
  const auto body = request.find(' ', path);
  if (body == std::string::npos) return agent.get(request.substr(path));
  return agent.put(request.substr(path, body - path), request.substr(body + 1));
}

}  // namespace

TEST_CASE("answers have the members that programs for Nomad's API read", "[integration][conformance]") {
  const Shapes shapes("tests/integration/api_shapes.txt");
  const Cluster cluster;
  for (const auto& expected : shapes.requests()) {
    const auto answer = ask(cluster.agent(), cluster.named(expected.request));
    INFO(expected.request << "\n" << answer.body.substr(0, 3000));
    CHECK(answer.status == 200);
    const auto document = core::json::parse(answer.body);
    REQUIRE(document.ok());
    const auto faults = shapes.faults(expected.shape, document->root());
    CHECK(std::set<std::string>(faults.begin(), faults.end()) == std::set<std::string>());
  }
}

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/cluster_answers.h"

#include <catch2/catch.hpp>

using namespace agent::client;
using core::tmpl::Need;

namespace {

const Need kPort{.source = Need::Source::key, .path = "shop/port"},
    kDb{.source = Need::Source::service, .path = "db"};

net::http::Response answering(int status, const std::string& body, const std::string& index = "7") {
  net::http::Response out{.status = status, .headers = {}, .body = core::Bytes(body)};
  out.headers.add("X-Consul-Index", index);
  return out;
}

}  // namespace

TEST_CASE("Consul is asked for keys and services, and its answers read", "[client][template]") {
  CHECK(consul_target(kPort, 7, std::chrono::minutes(5)) == "/v1/kv/shop/port?stale=true&index=7&wait=300s");
  CHECK(consul_target({.source = Need::Source::service, .path = "db", .datacenter = "dc 2", .near = "_agent"},
                      0, std::chrono::minutes(5)) ==
        "/v1/health/service/db?dc=dc%202&near=_agent&stale=true&index=0&wait=300s");
  CHECK_FALSE(consul_target({.source = Need::Source::secret, .path = "x"}, 0, std::chrono::minutes(5)));

  const auto port = consul_answer(kPort, answering(200, R"([{"Key":"shop/port","Value":"ODA="}])"));
  REQUIRE(port.ok());
  CHECK(port->index == 7);
  CHECK(*port->value.text() == "80");
  CHECK_FALSE(consul_answer(kPort, answering(404, ""))->value.valid());
  CHECK_FALSE(consul_answer(kPort, answering(500, "No cluster leader")).ok());
  CHECK_FALSE(consul_answer(kPort, answering(200, "<html>")).ok());

  const auto db = consul_answer(
      kDb,
      answering(
          200,
          R"([{"Node":{"Node":"n1","Address":"192.0.2.1"},"Service":{"ID":"db-1","Service":"db","Port":5432,"Tags":["b","a"]},
    "Checks":[{"CheckID":"x","Status":"passing"},{"CheckID":"y","Status":"warning"}]}])"));
  REQUIRE(db.ok());
  const auto* one = db->value.list()->at(0).record();
  CHECK(*one->find("Address")->text() == "192.0.2.1");
  CHECK(*one->find("Status")->text() == "warning");
}

TEST_CASE("the cluster's own services are read", "[client][template]") {
  const std::string instances =
      R"([{"ID":"_nomad-task-a1-x","ServiceName":"db","Address":"192.0.2.1","Port":5432,"Tags":["b"],"Meta":{"v":"2"},"JobID":"shop","AllocID":"a1"}])";
  const auto one = cluster_answer({.source = Need::Source::nomad_service, .path = "db"}, &instances);
  REQUIRE(one.ok());
  const auto* db = one->list()->at(0).record();
  CHECK(*db->find("Address")->text() == "192.0.2.1");
  CHECK(*db->find("Port")->whole() == 5432);
  CHECK(*db->find("JobID")->text() == "shop");
  CHECK(*db->find("ServiceMeta")->map()->at("v").text() == "2");
  const std::string names =
      R"([{"Namespace":"default","Services":[{"ServiceName":"db","Tags":["b","a"]},{"ServiceName":"web","Tags":[]}]}])";
  const auto all = cluster_answer({.source = Need::Source::nomad_services}, &names);
  REQUIRE(all.ok());
  CHECK(all->size() == 2);
  CHECK_FALSE(cluster_query({.source = Need::Source::key, .path = "x"}, 0, {}));
}

TEST_CASE("the cluster's own variables are read", "[client][template]") {
  const Need shop{.source = Need::Source::variable, .path = "nomad/jobs/shop", .space = "other"};
  const auto query = cluster_query(shop, 7, {});
  REQUIRE(query.has_value());
  CHECK(query->id() == "nomad/jobs/shop");
  CHECK(query->ns == "other");
  const std::string stored = R"({"Namespace":"other","Path":"nomad/jobs/shop","Items":{"user":"a"}})";
  const auto variable = cluster_answer(shop, &stored);
  REQUIRE(variable.ok());
  CHECK(variable->map()->size() == 1);
  CHECK_FALSE(cluster_answer(shop, nullptr)->valid());
  const Need all{.source = Need::Source::variables, .path = "nomad/"};
  CHECK(cluster_query(all, 0, {})->prefix == "nomad/");
  const std::string listed = R"([{"Path":"nomad/jobs"},{"Path":"nomad/jobs/shop"}])";
  CHECK(cluster_answer(all, &listed)->size() == 2);
}

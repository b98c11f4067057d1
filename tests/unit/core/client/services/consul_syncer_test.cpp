// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/client/services/consul_syncer.h"

using namespace core::client::services;
using namespace std::chrono_literals;

namespace {

const core::NodeId kNode{"n1"};
const core::Instant kStart{1h};

Instance instance(const std::string& name, const std::string& alloc = "a1") {
  Instance out;
  out.id = "_nomad-task-" + alloc + "-main-" + name + "-http";
  out.alloc = {alloc};
  out.task = "main";
  out.name = name;
  out.address = "10.0.0.5";
  out.port = 80;
  return out;
}

// A Consul agent that does as it is told.
struct Consul {
  AllInConsul services;
  ChecksInConsul checks;
  std::vector<std::string> asked = {};

  // Carries out what the syncer ask for until they are content.
  void serve(ConsulSyncer& syncer, core::Instant now) {
    while (const auto next = syncer.next(now)) {
      if (std::holds_alternative<ConsulSyncer::Read>(*next)) {
        asked.emplace_back("look");
        syncer.on_read(services, checks, now);
      } else if (const auto* put = std::get_if<ConsulSyncer::Register>(&*next)) {
        asked.push_back("put " + put->id);
        auto there = core::from_json<InConsul>(put->body);
        REQUIRE(there.ok());
        there->name = core::json::parse(put->body)->root().find("Name").value.string();
        services[put->id] = *there;
        syncer.on_registered(*put, core::ok_status(), now);
      } else {
        const auto& drop = std::get<ConsulSyncer::Deregister>(*next);
        asked.push_back("drop " + drop.id);
        services.erase(drop.id);
        syncer.on_deregistered(drop, core::ok_status(), now);
      }
    }
  }
};

using Asked = std::vector<std::string>;

}  // namespace

TEST_CASE("a service is registered at once, and taken out when it is no longer wanted",
          "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  Consul consul;
  consul.serve(syncer, kStart);
  syncer.set_wanted({"a1"}, {instance("page"), instance("admin")}, {});
  consul.serve(syncer, kStart);
  CHECK(consul.services.size() == 2);
  syncer.set_wanted({"a1"}, {instance("admin")}, {});
  consul.serve(syncer, kStart);
  CHECK(consul.asked.back() == "drop _nomad-task-a1-main-page-http");
  CHECK(consul.services.size() == 1);
  CHECK(syncer.settled());
}

TEST_CASE("what is as it should be is not written again", "[services][consul]") {
  Consul consul;
  {
    ConsulSyncer syncer(kNode, kStart);
    syncer.set_wanted({"a1"}, {instance("page")}, {});
    consul.serve(syncer, kStart);
  }
  ConsulSyncer again(kNode, kStart);  // after a restart of the agent
  again.set_wanted({"a1"}, {instance("page")}, {});
  consul.asked.clear();
  consul.serve(again, kStart);
  consul.serve(again, kStart + 30s);
  CHECK(consul.asked == Asked{"look", "look"});
}

TEST_CASE("what Consul has lost is registered again within half a minute", "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  Consul consul;
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  consul.serve(syncer, kStart);
  consul.services.clear();
  CHECK(syncer.next_deadline() == kStart + 30s);
  consul.serve(syncer, kStart + 30s);
  CHECK(consul.services.size() == 1);
}

TEST_CASE("tags that others may change are left alone, until the job changes", "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  Consul consul;
  auto wanted = instance("page");
  wanted.enable_tag_override = GENERATE(true, false);
  syncer.set_wanted({"a1"}, {wanted}, {});
  consul.serve(syncer, kStart);
  consul.services[wanted.id].tags = {"by hand"};
  consul.serve(syncer, kStart + 30s);
  CHECK(consul.services[wanted.id].tags.empty() == !wanted.enable_tag_override);
  wanted.tags = {"new"};
  syncer.set_wanted({"a1"}, {wanted}, {});
  consul.serve(syncer, kStart + 30s);
  CHECK(consul.services[wanted.id].tags == Asked{"new"});
}

TEST_CASE("only this node's services that no task wants are deregistered", "[services][consul]") {
  Consul consul;
  const auto there = [&](const std::string& id, const std::string& node) {
    consul.services[id].meta[kNodeKey] = node;
  };
  there("_nomad-task-old-main-page-http", "n1");
  there("_nomad-task-searched-main-page-http", "n1");
  there("_nomad-task-other-main-page-http", "n2");
  consul.services["redis"] = {};
  consul.services["_nomad-task-of-another-program"] = {};
  ConsulSyncer syncer(kNode, kStart);
  syncer.set_wanted({"searched"}, {}, {"_nomad-task-searched-main-page-http"});
  consul.serve(syncer, kStart);
  CHECK(consul.asked == Asked{"look", "drop _nomad-task-old-main-page-http"});
  syncer.set_wanted({"searched"}, {}, {});  // the task was not found again
  consul.serve(syncer, kStart + 30s);
  CHECK(consul.services.size() == 3);
}

TEST_CASE("while Consul does not answer it is asked less and less, and people are told once",
          "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  const core::Error gone{core::Errc::unavailable, "connection refused"};
  auto now = kStart;
  std::size_t complaints = 0;
  for (int i = 1; i <= 40; ++i) {
    REQUIRE(std::holds_alternative<ConsulSyncer::Read>(*syncer.next(now)));
    syncer.on_read(gone, gone, now);
    complaints += syncer.take_errors().size();
    CHECK(syncer.next_deadline() == now + std::min(1 << std::min(i - 1, 5), 30) * 1s);
    CHECK_FALSE(syncer.next(now));
    now = syncer.next_deadline();
  }
  CHECK(complaints == 1);
  Consul consul;
  consul.serve(syncer, now);
  CHECK(consul.services.size() == 1);
}

TEST_CASE("a service that Consul refuses does not hold up the others", "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  syncer.set_wanted({"a1"}, {instance("bad"), instance("good")}, {});
  syncer.on_read(AllInConsul{}, ChecksInConsul{}, kStart);
  const auto bad = std::get<ConsulSyncer::Register>(*syncer.next(kStart));
  const auto code = GENERATE(core::Errc::invalid, core::Errc::unavailable);  // status 400 or 500
  syncer.on_registered(bad, core::Error{code, "Invalid service"}, kStart);
  CHECK(syncer.refuses({"a1"}));
  const auto complaints = syncer.take_errors();
  REQUIRE(complaints.size() == 1);
  CHECK(complaints[0].error.text == "Service \"bad\" is not registered in Consul: Invalid service");
  CHECK(std::get<ConsulSyncer::Register>(*syncer.next(kStart)).id == instance("good").id);
}

TEST_CASE("a service that changes while it is being registered is registered as it is then",
          "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  syncer.on_read(AllInConsul{}, ChecksInConsul{}, kStart);
  auto wanted = instance("page");
  syncer.set_wanted({"a1"}, {wanted}, {});
  const auto first = std::get<ConsulSyncer::Register>(*syncer.next(kStart));
  wanted.port = 81;
  syncer.set_wanted({"a1"}, {wanted}, {});
  syncer.on_registered(first, core::ok_status(), kStart);
  const auto second = syncer.next(kStart);
  REQUIRE(second);
  CHECK(std::get<ConsulSyncer::Register>(*second).body != first.body);
}

TEST_CASE("checks are handed to Consul as it knows them", "[services][consul]") {
  auto wanted = instance("page");
  Check check;
  check.id = "c1";
  check.host = "10.0.0.5";
  check.port = 80;
  check.as.name = "alive";
  check.as.interval = 10s;
  check.as.timeout = 2s;
  const auto [type, expected] = GENERATE(table<std::string, std::string>({
      {"http",
       R"({"CheckID":"c1","Name":"alive","Interval":"10s","Timeout":"2s","HTTP":"http://10.0.0.5:80/health"})"},
      {"tcp", R"({"CheckID":"c1","Name":"alive","Interval":"10s","Timeout":"2s","TCP":"10.0.0.5:80"})"},
      {"grpc", R"({"CheckID":"c1","Name":"alive","Interval":"10s","Timeout":"2s","GRPC":"10.0.0.5:80"})"},
      {"script", R"({"CheckID":"c1","Name":"alive","TTL":"41s"})"},
  }));
  check.as.type = type;
  if (type == "http") check.as.path = "/health";
  wanted.checks = {check};
  const auto body = core::json::parse(encode_instance(wanted, kNode));
  REQUIRE(body.ok());
  CHECK(body->root().find("Checks").value.element(0).text() == expected);
}

TEST_CASE("the entry of a service's proxy is Consul's own affair", "[services][consul]") {
  ConsulSyncer syncer(kNode, kStart);
  Consul consul;
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  consul.serve(syncer, kStart);
  const std::string id = "_nomad-task-a1-main-page-http";
  consul.services[id + "-sidecar-proxy"] = consul.services.at(id);
  consul.serve(syncer, kStart + 31s);
  CHECK(consul.services.size() == 2);
  consul.services.erase(id);  // as if the proxy's had stayed by mistake
  syncer.set_wanted({"a1"}, {}, {});
  consul.serve(syncer, kStart + 62s);
  CHECK(consul.services.empty());
}

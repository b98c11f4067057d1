// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/job/service.h"
#include "core/model/validation/warnings.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

struct Shop {
  Job job = JobBuilder().port("http").build();
  Service& service = job.groups[0].services.emplace_back();
  ServiceCheck& check = service.checks.emplace_back();

  Shop() {
    service.name = "shop";
    service.port_label = "http";
    service.address_mode = "auto";
    service.provider = "consul";
    check.name = "alive";
    check.type = "http";
    check.path = "/health";
    check.interval = 10s;
    check.timeout = 2s;
  }
  std::string faults() const { return multi_error(validate(job)); }
  bool faulty(const std::string& words) const { return faults().find(words) != std::string::npos; }
};

}  // namespace

TEST_CASE("a service with a check is valid", "[model][service]") { CHECK(validate(Shop().job).empty()); }

TEST_CASE("a service's name is a label of a domain name", "[model][service]") {
  Shop shop;
  shop.service.name = GENERATE(as<std::string>{}, "a_b", "-a", "a.b", std::string(64, 'a'));
  CHECK(shop.faulty("must be valid per RFC 1123"));
  shop.service.name = "${NOMAD_JOB_NAME}-web";
  CHECK(validate(shop.job).empty());
}

TEST_CASE("a port that no network has is refused, a number is not", "[model][service]") {
  Shop shop;
  shop.service.port_label = "admin";
  CHECK(shop.faulty("port label \"admin\" referenced by services \"shop\" does not exist"));
  shop.service.port_label = "8080";
  CHECK(validate(shop.job).empty());
  shop.service.port_label = "80800";
  CHECK(shop.faulty("is not between 1 and 65535"));
}

TEST_CASE("an address mode that the owner cannot have is refused", "[model][service]") {
  Shop shop;
  shop.service.address_mode = "driver";
  CHECK(shop.faulty("only services defined in a \"task\" block can use this mode"));
  shop.service.address_mode = "host";
  shop.service.address = "shop.example.com";
  CHECK(shop.faulty("must be \"auto\" if address is set"));
}

TEST_CASE("a check that could not be made is refused with the reason", "[model][service]") {
  Shop shop;
  SECTION("type") {
    shop.check.type = "foo";
    CHECK(shop.faulty("invalid type (\"foo\"), must be one of"));
  }
  SECTION("interval") {
    shop.check.interval = 500ms;
    CHECK(shop.faulty("interval (500ms) cannot be lower than 1s"));
  }
  SECTION("timeout") {
    shop.check.timeout = {};
    CHECK(shop.faulty("missing required value timeout"));
  }
  SECTION("path") {
    shop.check.path = "";
    CHECK(shop.faulty("http type must have a valid http path"));
  }
  SECTION("port") {
    shop.service.port_label = "";
    CHECK(shop.faulty("check requires a port but neither check nor service \"shop\" have a port"));
  }
  SECTION("script") {
    shop.check.type = "script";
    CHECK(shop.faulty("script type must have a valid script path"));
  }
  SECTION("script without a task") {
    shop.check.type = "script";
    shop.check.command = "/bin/true";
    CHECK(validate(shop.job).empty());
    shop.job.groups[0].tasks.push_back(core::model::Task(shop.job.groups[0].tasks[0]));
    shop.job.groups[0].tasks[1].name = "other";
    CHECK(shop.faulty("must set task"));
  }
  SECTION("header") {
    shop.check.header.text = R"({"X Y":["a"]})";
    CHECK(shop.faulty("header \"X Y\" is not a valid HTTP header name"));
  }
  SECTION("status") {
    shop.check.initial_status = "fine";
    CHECK(shop.faulty("invalid initial check state (fine)"));
  }
  SECTION("restart") {
    shop.check.check_restart = {R"({"Limit":-1})"};
    CHECK(shop.faulty("limit of check_restart must not be negative"));
  }
}

TEST_CASE("the agent runs checks of all types, with the usual HTTP methods", "[model][service]") {
  Shop shop;
  shop.service.provider = "nomad";
  CHECK(validate(shop.job).empty());
  SECTION("grpc") {
    shop.check.type = "grpc";
    CHECK(validate(shop.job).empty());
  }
  SECTION("https") {
    shop.check.protocol = "https";
    shop.check.tls_server_name = "shop.example";
    CHECK(validate(shop.job).empty());
  }
  SECTION("methods") {
    shop.check.method = "head";
    CHECK(validate(shop.job).empty());
    shop.check.method = "GTE";
    CHECK(shop.faulty("checks with method \"GTE\" need provider \"consul\""));
    shop.service.provider = "consul";
    CHECK(validate(shop.job).empty());
  }
}

TEST_CASE("a group has one provider, whatever names none", "[model][service]") {
  Shop shop;
  auto& other = shop.job.groups[0].tasks[0].services.emplace_back();
  other.name = "other";
  CHECK(validate(shop.job).empty());
  other.provider = "nomad";
  CHECK(shop.faulty("Multiple service providers used"));
}

TEST_CASE("the same service twice at one port is refused", "[model][service]") {
  Shop shop;
  shop.job.groups[0].services.push_back(Service(shop.service));
  CHECK(shop.faulty("service \"shop\" is duplicate"));
}

TEST_CASE("what only Consul keeps is warned of wherever Consul may not get it", "[model][service]") {
  Shop shop;
  shop.service.meta = shop.service.canary_meta = {{"version", "2"}};
  shop.service.provider = "nomad";
  CHECK(warnings(shop.job).empty());
  shop.service.tagged_addresses["wan"] = "192.0.2.1";
  CHECK_THAT(warning_text(warnings(shop.job)),
             Catch::Contains("tagged_addresses of service \"shop\" has no effect: only"));
  shop.service.provider = "";
  CHECK_THAT(warning_text(warnings(shop.job)),
             Catch::Contains("tagged_addresses of service \"shop\" has no effect on nodes without Consul"));
  shop.service.provider = "consul";
  CHECK(warnings(shop.job).empty());
}

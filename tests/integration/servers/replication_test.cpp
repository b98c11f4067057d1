// SPDX-License-Identifier: MPL-2.0
// A region that copies access control, namespaces and pools from the authoritative one.
#include <catch2/catch.hpp>

#include <csignal>

#include "tests/integration/harness/gossip.h"

using namespace integration;

namespace {

constexpr const char* kFirst = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
constexpr const char* kGlobal = "0badc0de-0000-4000-8000-000000000001";
constexpr const char* kLocal = "0badc0de-0000-4000-8000-000000000002";

// The secret is the accessor too.
std::string token(const std::string& secret, bool global) {
  return R"({"AccessorID":")" + secret + R"(","SecretID":")" + secret +
         R"(","Type":"client","Policies":["reader"],"Global":)" + (global ? "true}" : "false}");
}

struct Federation {
  Federation() {
    eu.start();
    us.start();
    REQUIRE(await([&] {
      return us.get("/v1/status/leader?region=eu").status == 200 &&
             eu.get("/v1/status/leader?region=us").status == 200;
    }));
    REQUIRE(us.put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kFirst + "\"}").status ==
            200);
    eu.ask_with(kFirst);
    us.ask_with(kFirst);
  }
  std::string follower(const std::string& token) const {
    return "region = \"us\"\nacl {\n  enabled = true\n  replication_token = \"" + token + "\"\n}\n" +
           alone("us0",
                 "  bootstrap_expect = 1\n  authoritative_region = \"eu\"\n" + retry({serf_of(eu.ports())}));
  }
  void give_token() {
    us.configure(follower(kFirst));
    us.signal(SIGHUP);
    REQUIRE(us_answers("/v1/acl/token/self", 200));
  }
  bool us_answers(const std::string& target, int status, const std::string& secret = kFirst) {
    us.ask_with(secret);
    const bool so = await([&] { return us.get(target).status == status; });
    us.ask_with(kFirst);
    return so;
  }

  Directory eu_data, us_data;
  Agent eu{{.arguments = {},
            .config = "region = \"eu\"\nacl { enabled = true }\n" + alone("eu0", "  bootstrap_expect = 1\n"),
            .data_dir = eu_data.path(),
            .ports = {}}};
  Agent us{{.arguments = {}, .config = follower(""), .data_dir = us_data.path(), .ports = {}}};
};

}  // namespace

TEST_CASE("policies and global tokens hold in every region, wherever they are written",
          "[integration][regions][acl]") {
  Federation f;
  CHECK(f.us.says("acl.replication_token is not a management token"));
  CHECK(f.us.get("/v1/jobs").status == 403);
  f.give_token();

  const std::string reader = R"({"Name":"reader","Rules":"namespace \"*\" { policy = \"read\" }"})";
  REQUIRE(f.eu.put("/v1/acl/policy/reader?region=us", reader).status == 200);
  CHECK(f.eu.get("/v1/acl/policy/reader").status == 200);
  REQUIRE(f.us.put("/v1/acl/token", token(kGlobal, true)).status == 200);
  REQUIRE(f.us.put("/v1/acl/token", token(kLocal, false)).status == 200);
  CHECK(f.us_answers("/v1/jobs", 200, kGlobal));
  CHECK(f.us_answers("/v1/jobs?region=eu", 200, kGlobal));
  CHECK(f.us_answers("/v1/jobs?region=eu", 403, kLocal));

  REQUIRE(f.us.remove(std::string("/v1/acl/token/") + kGlobal).status == 200);
  CHECK(f.us_answers("/v1/jobs", 403, kGlobal));

  f.eu.signal(SIGKILL);
  f.eu.wait();
  CHECK(f.us_answers("/v1/jobs", 200, kLocal));
  CHECK(f.us.remove("/v1/acl/policy/reader").status == 500);
  f.eu.start();
  REQUIRE(await([&] { return f.eu.remove("/v1/acl/policy/reader").status == 200; }));
  CHECK(f.us_answers("/v1/jobs", 403, kLocal));
}

TEST_CASE("a namespace that the authority deletes stays where it is in use", "[integration][regions][acl]") {
  Federation f;
  f.give_token();
  for (const std::string name : {"shop", "spare"})
    REQUIRE(f.us.put("/v1/namespace", R"({"Name":")" + name + "\"}").status == 200);
  REQUIRE(f.us_answers("/v1/namespace/spare", 200));
  REQUIRE(writes(f.us, "till", "?namespace=shop"));

  for (const std::string name : {"shop", "spare"})
    REQUIRE(f.eu.remove("/v1/namespace/" + name).status == 200);
  CHECK(f.us_answers("/v1/namespace/spare", 404));
  CHECK(f.us.says("has non-terminal jobs"));
  CHECK(f.us.get("/v1/job/till?namespace=shop").status == 200);
}

// SPDX-License-Identifier: MPL-2.0
// Accepted means done: what a body says and nothing reads is refused by name, and changes nothing.
#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

constexpr const char* kUuid = "a9a35e65-4b40-4d9b-8a0c-4b7c8d4ff2a1";

struct Said {
  const char* target;
  std::string body;   // without the last bracket
  const char* wrong;  // a member more
  const char* name;   // as the refusal has it
};

std::vector<Said> all_said() {
  const std::string job = R"({"Job":{"ID":"web","TaskGroups":[]})";
  const std::string deployment = R"({"DeploymentID":")" + std::string(kUuid) + "\"";
  static const std::string promote = std::string("/v1/deployment/promote/") + kUuid;
  return {
      {"/v1/jobs", job, R"("EnforceIndx":true)", "EnforceIndx"},
      {"/v1/jobs", job, R"("Namespace":"prod")", "Namespace"},
      {"/v1/job/web/plan", job, R"("Dif":true)", "Dif"},
      {"/v1/job/web/evaluate", R"({"JobID":"web")", R"("EvalOption":{"ForceReschedule":true})", "EvalOption"},
      {"/v1/validate/job", job, R"("Strict":1)", "Strict"},
      {"/v1/jobs/parse", R"({"JobHCL":"job \"a\" {}")", R"("Variabels":"a = 1")", "Variabels"},
      {"/v1/job/web/dispatch", R"({"Meta":{"a":"b"})", R"("Paylod":"eA==")", "Paylod"},
      {"/v1/job/web/revert", R"({"JobID":"web","JobVersion":1)", R"("EnforcePriorVersoin":3)",
       "EnforcePriorVersoin"},
      {"/v1/job/web/scale", R"({"Count":1,"Target":{"Group":"g"})", R"("JobModifyIndx":3)", "JobModifyIndx"},
      {promote.c_str(), deployment + R"(,"All":true)", R"("Group":"a")", "Group"},
      {"/v1/node/"
       "a9a35e65-4b40-4d9b-8a0c-4b7c8d4ff2a1/drain",
       R"({"MarkEligible":false)", R"("DrainSpec":{"Deadlin":5})", "DrainSpec.Deadlin"},
      {"/v1/node/"
       "a9a35e65-4b40-4d9b-8a0c-4b7c8d4ff2a1/eligibility",
       R"({"Eligibility":"eligible")", R"("Until":"noon")", "Until"},
      {"/v1/namespace", R"({"Name":"n")", R"("Capabilities":{"DisabledDrivers":["exec"]})",
       "Capabilities.DisabledDrivers"},
      {"/v1/var/a", R"({"Items":{"b":"c"})", R"("TTL":"1h")", "TTL"},
      {"/v1/acl/token", R"({"Type":"management")", R"("Expires":"1h")", "Expires"},
      {"/v1/acl/policy/p", R"({"Name":"p","Rules":"operator { policy = \"read\" }")", R"("Scope":"a")",
       "Scope"},
      {"/v1/search", R"({"Prefix":"a")", R"("Contxt":"jobs")", "Contxt"},
      {"/v1/client/allocation/a1/restart", R"({"TaskName":"web")", R"("AllTask":true)", "AllTask"},
  };
}

}  // namespace

TEST_CASE("a member of a body that nothing reads is refused by name", "[http]") {
  HttpRig rig;
  rig.api.acl = true;  // there are no tokens without
  auto anybody = std::make_shared<core::acl::Identity>();
  anybody->rights = core::acl::Rights::management();
  rig.gateway.people[""] = anybody;
  for (const auto& said : all_said()) {
    CAPTURE(said.target, said.wrong);
    const auto answer = rig.put(said.target, said.body + "," + said.wrong + "}");
    CHECK(answer.status == 400);
    CHECK(answer.body.text().find(std::string(said.name) + " is not a known field of this request") !=
          std::string::npos);
    CHECK(rig.gateway.commands.empty());
    CHECK(rig.node.wishes.empty());
  }
}

TEST_CASE("what libraries send along and what says nothing is no reason to refuse a body", "[http]") {
  HttpRig rig;
  for (const char* more :
       {R"("EvalPriority":0)", R"("Anything":null,"More":[],"Nested":{"A":""})",
        R"("Region":"global","SecretID":"x")", R"("Submission":{"Source":"job {}","Format":"hcl2"})",
        R"("Namespace":"default")", R"("policyoverride":true)"}) {
    CAPTURE(more);
    rig.gateway.commands.clear();
    CHECK(rig.put("/v1/jobs", R"({"Job":{"ID":"web","TaskGroups":[]},)" + std::string(more) + "}").status ==
          200);
    CHECK(rig.gateway.commands.size() == 1);
  }
}

TEST_CASE("an object that was read can be sent again", "[http]") {
  HttpRig rig;
  const char* stored =
      R"({"Namespace":"default","Path":"a","CreateIndex":5,"ModifyIndex":6,"CreateTime":7,"ModifyTime":8,"Items":{"b":"c"}})";
  rig.gateway.answers[test::kKind<cs::GetVariable>] = stored;
  CHECK(rig.put("/v1/var/a", stored).status == 200);
  const auto elsewhere = rig.put("/v1/var/other", stored);
  CHECK(elsewhere.status == 400);
  CHECK(elsewhere.body.text() == "variable path \"a\" does not match the request's path");
  CHECK(rig.gateway.commands.size() == 1);
}

TEST_CASE("a job file is parsed with the variables that come with it", "[http]") {
  HttpRig rig;
  const auto answer = rig.put(
      "/v1/jobs/parse",
      R"({"JobHCL":"variable \"n\" {}\njob \"a\" { priority = var.n }","Variables":"n = 70\n","Canonicalize":true})");
  CHECK(answer.status == 200);
  CHECK(answer.body.text().find("\"Priority\":70") != std::string::npos);
}

TEST_CASE("a body that would decode to far more than its size is refused with the limit", "[agent][http]") {
  HttpRig rig;
  const std::string element = GENERATE("{}", "null");
  std::string body = R"({"Jobs":[)" + element;
  for (int i = 0; i < 65536; ++i) body += "," + element;
  const auto refused = rig.put("/v1/jobs/statuses", body + "]}");
  CHECK(refused.status == 413);
  CHECK_THAT(std::string(refused.body.text()), Catch::Contains("limit of 65536 objects"));
  CHECK(rig.gateway.queries.empty());
}

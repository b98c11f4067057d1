// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/identity_claims.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

using namespace core::server;
using core::model::WorkloadIdentity;

namespace {

const core::WallTime kNow{1'800'000'000'000'000'000};

core::model::Allocation placed(const std::function<void(core::model::Task&)>& change,
                               const std::string& parent = "") {
  auto job = test::JobBuilder().build();
  change(job.groups.front().tasks.front());
  job.parent_id = parent;
  core::model::Allocation alloc;
  alloc.id.text = "a1";
  alloc.ns = "default";
  alloc.job_id = job.id;
  alloc.task_group = job.groups.front().name;
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  return alloc;
}
std::string claims(const core::model::Allocation& alloc, const std::string& identity,
                   const IdentitySettings& settings = {.region = "global", .issuer = {}, .for_vault = {}}) {
  const auto made =
      claims_of(alloc, alloc.job->groups.front().tasks.front().name, identity, settings, "t1", kNow);
  return made.ok() ? made->json : made.error().detail;
}

}  // namespace

TEST_CASE("a token says whose it is, and of children their parent's job", "[server][identity]") {
  const auto alloc = placed([](auto&) {}, "nightly");
  const auto& group = alloc.task_group;
  const auto task = alloc.job->groups.front().tasks.front().name;
  CHECK(
      claims(alloc, "default") ==
      R"({"sub":"global:default:nightly:)" + group + ":" + task +
          R"(:default","aud":"nomadproject.io","iat":1800000000,"nbf":1800000000,"jti":"t1","nomad_namespace":"default","nomad_job_id":"nightly","nomad_allocation_id":"a1","nomad_task":")" +
          task + "\"}");
  CHECK(claims(alloc, "other") == "identity not found");
  CHECK(claims(alloc, "vault_default") == "identity not found");
}

TEST_CASE("an identity of the job has its own audience and end", "[server][identity]") {
  const auto alloc = placed([](core::model::Task& task) {
    WorkloadIdentity aws;
    aws.name = "aws";
    aws.audience = {"sts", "x"};
    aws.ttl = std::chrono::hours(1);
    task.identities = {aws};
  });
  const auto text =
      claims(alloc, "aws", {.region = "global", .issuer = "https://nomad.example", .for_vault = {}});
  CHECK(text.starts_with(R"({"iss":"https://nomad.example",)"));
  CHECK(text.find(R"("aud":["sts","x"])") != std::string::npos);
  CHECK(text.find(R"("exp":1800003600)") != std::string::npos);
}

TEST_CASE("only tasks with a vault block log in to Vault", "[server][identity]") {
  IdentitySettings settings{.region = "global", .issuer = {}, .for_vault = WorkloadIdentity{}};
  settings.for_vault->audience = {"vault.io"};
  CHECK(claims(placed([](auto&) {}), "vault_default", settings) == "identity not found");
  const auto with = claims(placed([](core::model::Task& task) { task.vault = {R"({"Role":"shop"})"}; }),
                           "vault_default", settings);
  CHECK(with.find(R"("aud":"vault.io")") != std::string::npos);
  CHECK(with.find(R"("vault_role":"shop")") != std::string::npos);
}

TEST_CASE("identities for Consul are signed if the servers have them, and for a task's own services only",
          "[server][identity]") {
  const auto alloc = placed([](auto& task) { task.services.emplace_back().name = "shop"; });
  CHECK(claims(alloc, "consul_default") == "identity not found");
  CHECK(claims(alloc, "consul-service_shop") == "identity not found");
  IdentitySettings settings{.region = "global", .issuer = {}, .for_vault = {}};
  settings.for_consul_tasks.emplace().audience = {"consul.io"};
  settings.for_consul_services = settings.for_consul_tasks;
  CHECK_THAT(claims(alloc, "consul_default", settings),
             Catch::Contains("nomad_task") && !Catch::Contains("nomad_service"));
  CHECK_THAT(claims(alloc, "consul-service_shop", settings),
             Catch::Contains(R"("nomad_service":"shop")") && !Catch::Contains("nomad_task"));
  CHECK(claims(alloc, "consul-service_bank", settings) == "identity not found");
  CHECK_FALSE(claims_of(alloc, "", "consul-service_shop", settings, "t1", kNow).ok());
}

TEST_CASE("a service's own identity and a task's consul block make the claims for Consul",
          "[server][identity]") {
  const auto alloc = placed([](core::model::Task& task) {
    task.consul = {R"({"Namespace":"team"})"};
    task.services.resize(2);
    task.services[0].name = "shop";
    task.services[0].identity.emplace().audience = {"mesh"};
    task.services[1].name = "plain";
  });
  CHECK_THAT(claims(alloc, "consul-service_shop"),
             Catch::Contains(R"("aud":"mesh")") &&
                 Catch::Contains(R"("nomad_service":"shop","consul_namespace":"team")"));
  CHECK(claims(alloc, "consul-service_plain") == "identity not found");
}
